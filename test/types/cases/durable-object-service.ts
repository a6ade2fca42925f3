/** Rejects a Durable Object whose Layer requires a service that no earlier Layer provides. */
import * as ObjectJournal from "sluice/durable/cloudflare"
import { bank, type Env, pay } from "../right/object.ts"

export class Missing extends ObjectJournal.make(() => pay) {} // expect: 'provide this service', 'Bank'
export class TooLate extends ObjectJournal.make((env: Env) => [pay, bank(env)]) {} // expect: 'provide this service', 'Bank'

/** Third axis: what goes wrong, once in a play. */
import { Effect } from "effect"
import type { Service } from "./services.ts"
import { Down } from "./World.ts"

export interface Disturbance {
  /** Moments at which it can come. */
  readonly at: RegExp
  /** Executed in the fiber that has reached the moment. */
  readonly strike: (service: Service) => Effect.Effect<void, Down>
  readonly needsJournal?: boolean
  readonly needsReplica?: true
  readonly policy?: "retry" | "timeout" | "catch"
  /** Whether branches and compensations retry, too, after a pause for which a run may be parked. */
  readonly isPatient?: true
  /** Whether an operator retries the run when it has failed. */
  readonly isRetried?: boolean
  /** Whether a failure blocks the run. An operator then skips the signal whose handler has failed, or else retries the run. */
  readonly blocks?: true
  /** Whether a failure means that the partner has done nothing. The states then have no `unfinished`. */
  readonly isCertain?: true
  /** Whether a call of the partner fails or hangs. */
  readonly fails?: boolean
  readonly cancels?: boolean
}

const requests = /^(before|after) (?!write)/
const everywhere = { at: /./, needsJournal: true }
const failure = { at: requests, fails: true, strike: () => Effect.fail(new Down()) }

/** Length of a pause or an outage, in seconds. It is longer than the deadline. */
const long = 150

export const disturbances = {
  none: { at: /^$/, strike: () => Effect.void },
  "failure and retry policy": { ...failure, policy: "retry" },
  "failure and patient retries": { ...failure, policy: "retry", isPatient: true },
  "failure and catch": { ...failure, policy: "catch" },
  timeout: { ...failure, policy: "timeout", strike: () => Effect.delay(Effect.fail(new Down()), "500 seconds") },
  "failure and Durable.retry": { ...failure, needsJournal: true, isRetried: true },
  "refusal and Durable.retry": {
    ...{ ...failure, needsJournal: true, isRetried: true, isCertain: true },
    at: /^before (?!write)/
  },
  "failure, block and skipSignal": { ...failure, needsJournal: true, blocks: true },
  pause: { ...everywhere, strike: (service) => service.pause(long) },
  cancel: { at: /./, cancels: true, strike: (service) => service.cancel },
  death: { ...everywhere, strike: (service) => service.kill(1) },
  "death and outage": { ...everywhere, strike: (service) => service.kill(long) },
  "death and cancel": { ...everywhere, cancels: true, strike: (service) => service.kill(1, service.cancel) },
  shutdown: { ...everywhere, strike: (service) => service.replace(1) },
  deploy: { ...everywhere, strike: (service) => service.replace(2) },
  failover: { ...everywhere, needsReplica: true, strike: (service) => service.failOver }
} satisfies Record<string, Disturbance>

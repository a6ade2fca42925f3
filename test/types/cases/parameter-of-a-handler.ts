// Rejects a plain function whose parameter does not fit its state.
import type { Workflow } from "sluice"
import type { Transition } from "sluice/types"
import { Sale, Ship } from "../right/library.ts"

type Context = Workflow.Context<typeof Sale, "Pay">
type Shipping = Transition<typeof Sale, "Ship">
declare const taking: <Parameter>() => (parameter: Parameter) => Shipping
declare const optional: (context?: { payload: string }) => Shipping

Sale.implement({ Ship, Pay: taking<{ payload: { euros: number } }>() }) // expect: "state 'Pay' expects another payload"
Sale.handlers({ Pay: taking<Context & { payload: { cents: 1 } }>() }) // expect: "expects another payload"
Sale.handlers({ Pay: taking<Omit<Context, "payload"> & { payload: string }>() }) // expect: "expects another payload"
Sale.handlers({ Pay: optional }) // expect: "expects another payload"
Sale.handlers({ Pay: taking<{ input: string }>() }) // expect: "expects another input"
Sale.handlers({ Pay: taking<Context & { fee: number }>() }) // expect: "expects 'fee', which its context does not have"
Sale.handlers({ Pay: taking<{ error: Error }>() }) // expect: "expects 'error'"
Sale.handlers({ Pay: taking<{ to: { Ship: (count: number) => Shipping } }>() }) // expect: "expects another to.Ship"
Sale.handlers({ Pay: taking<{ to: { Post: (item: string) => Shipping } }>() }) // expect: "expects another to.Post"
Sale.handlers({ Pay: taking<number>() }) // expect: "must take a context"
Sale.handlers({ Pay: taking<{ to: { Ship: { after(millis: 1, count: number): Shipping } } }>() }) // expect: "expects another to.Ship"

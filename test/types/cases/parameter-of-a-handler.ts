// Rejects a plain function whose parameter does not fit its state.
import type { Workflow } from "sluice"
import type { Transition } from "sluice/types"
import { Sale, Wrap } from "../right/library.ts"

type Context = Workflow.Context<typeof Sale, "Pay">
type Wrapping = Transition<typeof Sale, "Wrap">
declare const taking: <Parameter>() => (parameter: Parameter) => Wrapping
declare const optional: (context?: { payload: string }) => Wrapping

Sale.implement({ Wrap, Pay: taking<{ payload: { euros: number } }>() }) // expect: "state 'Pay' expects another payload"
Sale.handlers({ Pay: taking<Context & { payload: { cents: 1 } }>() }) // expect: "expects another payload"
Sale.handlers({ Pay: taking<Omit<Context, "payload"> & { payload: string }>() }) // expect: "expects another payload"
Sale.handlers({ Pay: optional }) // expect: "expects another payload"
Sale.handlers({ Pay: taking<{ input: string }>() }) // expect: "expects another input"
Sale.handlers({ Pay: taking<Context & { fee: number }>() }) // expect: "expects 'fee', which its context does not have"
Sale.handlers({ Pay: taking<{ error: Error }>() }) // expect: "expects 'error'"
Sale.handlers({ Pay: taking<{ to: { Wrap: (count: number) => Wrapping } }>() }) // expect: "expects another to.Wrap"
Sale.handlers({ Pay: taking<{ to: { Post: (item: string) => Wrapping } }>() }) // expect: "expects another to.Post"
Sale.handlers({ Pay: taking<number>() }) // expect: "must take a context"
Sale.handlers({ Pay: taking<{ to: { Wrap: { after(millis: 1, count: number): Wrapping } } }>() }) // expect: "expects another to.Wrap"

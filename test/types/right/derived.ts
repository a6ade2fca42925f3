/** Types that a program derives from the parameters and the options of Sluice. */
import { Effect } from "effect"
import { Workflow } from "sluice"
import type { Runs } from "sluice/promise"
import type { AnyDefinition, Emit, OwnEventName, OwnEventPayload, RetryPolicyOptions, ToPayload } from "sluice/types"
import { z } from "zod"

const Lines = z.object({ lines: z.array(z.string()) })

export class Order extends Workflow.define("Order")
  .event("Picked", Lines, { keep: "all" })
  .state("Pick", z.string(), ["Done"])
  .exit("Done", Lines)
  .start("Pick") {}

type Picking = Workflow.Context<typeof Order, "Pick">

export const fill = (
  now: Parameters<Picking["to"]["Done"]>[0],
  later: Parameters<Picking["to"]["Done"]["after"]>[1],
  event: Parameters<Picking["emit"]["Picked"]>[0]
) => [now, later, event].map(({ lines }) => lines.push("lamp"))

export const passReadonly = ({ emit, to }: Picking, picked: { readonly lines: ReadonlyArray<string> }) => [
  to.Done(picked),
  to.Done.after("1 day", picked),
  to.Done satisfies ToPayload<typeof picked, unknown>,
  [picked].map(to.Done),
  Effect.map(Effect.succeed(picked), to.Done),
  Effect.succeed(picked).pipe(Effect.tap(emit.Picked), Effect.map(to.Done)),
  emit.Picked(picked),
  emit.Picked
]

export const send = <D extends AnyDefinition, N extends OwnEventName<D>>(
  emit: Emit<D, N>,
  name: N,
  payload: OwnEventPayload<D, N & string>
) => emit[name](payload)

export const chosen: RetryPolicyOptions<string> = { delay: (error, attempt) => error.length * attempt }

const withTeam = <D extends AnyDefinition>(runs: Runs<D>) => ({ ...runs, team: "shop" })

export const streamOf = (runs: Runs<typeof Order>) => withTeam(runs).stream("o-1")

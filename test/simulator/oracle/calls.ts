/** The law of calls: a run that only parks and wakes starts no more children than its policies allow. */
import { Array } from "effect"
import type { Report } from "../Auditor.ts"
import { framesOf } from "../program/businessIds.ts"
import { retries } from "../program/Program.ts"
import type { World } from "../world/World.ts"
import type { Order } from "./Order.ts"
import { timesTooSlow } from "./progress.ts"

export const judgeCalls = (world: World, order: Order, { children }: Report): void => {
  // A call of `work` that cuts a step off is a stop of its process.
  if (world.isDisturbed || timesTooSlow(world) > 0 || order.attempts.length > 1 || order.isUnblocked) return
  for (const [path, { length }] of Object.entries(Array.groupBy(children, ({ run }) => run.input!.path))) {
    const [frame, ...inner] = framesOf(path)
    const { each, guard, retry } = world.life.steps.find(({ id }) => id === frame!.step)!
    const most = [each, retry].reduce((most, kind) => most * (kind ? retries[kind].times + 1 : 1), guard ? 2 : 1)
    if (inner.length === 0 && length > most) world.violate("more calls than the policies allow", path)
  }
}

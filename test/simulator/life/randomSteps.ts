/** Generates the random workflow of a scenario. */
import type { Dice } from "./Dice.ts"
import type { Child, Step } from "./Life.ts"

/** The maximum nesting depth of workflows, counting the root. */
const maxDepth = 3

const kinds: ReadonlyArray<Step["kind"]> = [undefined, undefined, undefined, "split", "forEach", "once", "poll"]

/** Only the root workflow receives signals, so only it can have waits. */
const rootKinds: ReadonlyArray<Step["kind"]> = [...kinds, "forEach", "wait"]

const child = (dice: Dice, id: string, depth: number): Child => ({
  steps: steps(
    dice,
    dice.some(1, 2, (index) => id + "ab"[index]),
    depth
  ),
  ...dice.features<Child>({ finalExit: [0.2] })
})

const undoing = (dice: Dice, kind: Step["kind"]): Partial<Step> => ({
  undo: true,
  ...dice.features<Step>({
    undoGrace: [0.5, "none", "infinite"],
    receipt: [kind === undefined || kind === "split" || kind === "forEach" ? 0.6 : 0],
    undoRetry: [0.5, "short", "long"],
    undoFirst: [0.3],
    undoOnce: [kind === "once" ? 0.5 : 0]
  })
})

const featuresForKind = (dice: Dice, kind: Step["kind"], isRoot: boolean): Partial<Step> => {
  if (kind === "wait") return dice.features<Step>({ deadline: [0.6], request: [0.4, "keep", "keep", "drop"] })
  if (kind === undefined || kind === "once" || kind === "poll") return {}
  return {
    ...dice.features<Step>({ join: [0.4, "allSettled", "any", "within"], joinPays: [0.3], journal: [0.4] }),
    ...dice.features<Step>({ concurrency: [0.6, 1, 2], each: [0.4, "short", "long"] }),
    ...(kind === "split"
      ? dice.features<Step>({ approval: [isRoot ? 0.3 : 0] })
      : {
          ...dice.features<Step>({
            source: [0.9, "loaded", "table", "stream"],
            list: [0.5, "shuffled", "unpaid", "grows"]
          }),
          ...((dice.next() < 0.6 || !dice.allows("unnamed")) && { name: true })
        })
  }
}

const steps = (dice: Dice, ids: ReadonlyArray<string>, depth: number): ReadonlyArray<Step> =>
  ids.map((id, index) => {
    const isRoot = depth === 1
    const wanted = dice.pick(isRoot ? rootKinds : kinds)
    const kind = dice.allows(`kind=${wanted}`) ? wanted : undefined
    const mayCall = depth < maxDepth && (kind === undefined || kind === "split" || kind === "forEach")
    return {
      id,
      ...(kind && { kind }),
      ...(mayCall && dice.has("child", isRoot ? 0.35 : 0.25) && { child: child(dice, id, depth + 1) }),
      ...(dice.next() < 0.7 && dice.allows("undo") && undoing(dice, kind)),
      ...dice.features<Step>({
        back: [0.15, ...ids.slice(0, index + 1)],
        skip: [0.2, "paid", "caught"],
        final: [0.12],
        date: [0.2],
        async: [0.4, true, "aborts"],
        retry: [0.7, "short", "long"],
        timeout: [0.4, "attempt", "all"],
        guard: [0.15, "delay", "hedge", "again"],
        catch: [0.35, "next", "next", "refuse"],
        voucher: [0.4],
        remind: [0.25],
        refused: [0.05],
        mutates: [0.2]
      }),
      ...featuresForKind(dice, kind, isRoot)
    }
  })

export const randomSteps = (dice: Dice): ReadonlyArray<Step> =>
  steps(
    dice,
    dice.some(2, 4, (index) => `S${index}`),
    1
  )

/**
 * Adds a catch handler to the branches of some steps. Pass a separate random generator, so that the rest of the seed's
 * scenario stays the same.
 */
export const withFallbacks = (steps: ReadonlyArray<Step>, dice: Dice): ReadonlyArray<Step> =>
  steps.map((step) => {
    if (step.child) return { ...step, child: { ...step.child, steps: withFallbacks(step.child.steps, dice) } }
    return step.kind === "split" || step.kind === "forEach"
      ? { ...step, ...dice.features<Step>({ fallback: [0.4] }) }
      : step
  })

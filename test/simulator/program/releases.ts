/** The code of a program, and what a deploy changes in it. */
import type { Act, Life, Step } from "../life/Life.ts"

export interface Release {
  readonly steps: ReadonlyArray<Step>
  readonly version: number
  /** Whether payloads, and rows, have a further field. */
  readonly field?: true
  readonly rowField?: true
  /** What a price of 1 in the first release is now: in the input, in payloads and in the store. */
  readonly unit?: number
  /** Whether coins in the store have a further, optional field. */
  readonly stamp?: true
  /** Whether the field of the signal `Move` has another name, and is optional. */
  readonly iban?: true
  /** Whether a deploy has switched to `Workflow.durable` and `.undo`. */
  readonly isSwitched?: true
  /** Last release with another version. */
  readonly before?: Release
}

/** Whether a release still has `define` and a hand-built refund key, which a later deploy replaces. */
export const awaitsSwitch = ({ durable }: Life, { isSwitched }: Release): boolean => durable === "later" && !isSwitched

export const isDurable = (life: Life, release: Release): boolean =>
  life.durable !== undefined && !awaitsSwitch(life, release)

const edit = (steps: ReadonlyArray<Step>, id: string, change: (step: Step) => Step): ReadonlyArray<Step> =>
  steps.map((step) => {
    if (step.id === id) return change(step)
    return step.child ? { ...step, child: { ...step.child, steps: edit(step.child.steps, id, change) } } : step
  })

/** Returns the next release. A change of the root's definition gets a version. */
export const nextRelease = (release: Release, change: Act["change"], id = ""): Release => {
  const { steps } = release
  const edited = (change: (step: Step) => Step) => ({ ...release, steps: edit(steps, id, change) })
  const versioned = (next: Release) => ({ ...next, version: release.version + 1, before: release })
  const ofRoot = steps.find((step) => step.id === id)
  switch (change) {
    case undefined:
      return release
    case "rename":
      return ofRoot ? versioned(edited((step) => ({ ...step, renamed: `${step.renamed ?? ""}_` }))) : release
    case "remove":
      // The way of a run through a step that branches would be the choice of the migration.
      return ofRoot && steps.length > 1 && !ofRoot.back && !ofRoot.skip
        ? versioned({ ...release, steps: steps.filter((step) => step !== ofRoot) })
        : release
    case "unit":
      return versioned({ ...release, unit: 10 * (release.unit ?? 1) })
    case "stamp":
    case "iban":
    case "field":
    case "rowField":
      return versioned({ ...release, [change]: true })
    case "durable":
      return edited((step) => {
        if (step.child === undefined) return step
        const { inMemory: _, ...child } = step.child
        return { ...step, child }
      })
    case "switch":
      return { ...release, isSwitched: true }
    case "otherBranch":
      return edited((step) => ({ ...step, moreBranches: true, fewerBranches: true }))
    case "retry":
      return edited((step) => ({ ...step, retry: step.retry === "long" ? "short" : "long" }))
    default:
      return edited((step) => ({ ...step, [change]: true }))
  }
}

/** Describes one version of the simulated application, and how each kind of deploy changes it. */
import { type Act, type Step, withoutRejectedRetry } from "../life/Life.ts"

export interface Release {
  readonly steps: ReadonlyArray<Step>
  readonly version: number
  /** `field` adds a field to payloads, and `rowField` adds one to table rows. */
  readonly field?: true
  readonly rowField?: true
  /**
   * The factor by which prices have been scaled since the first release, in the input, in payloads and in the store.
   */
  readonly unit?: number
  /** Whether each `Coin` in the store has an extra, optional field. */
  readonly stamp?: true
  /** Whether the `account` field of the `Move` signal has been renamed to `iban` and made optional. */
  readonly iban?: true
  /** The most recent release with a lower version. */
  readonly before?: Release
}

const edit = (steps: ReadonlyArray<Step>, id: string, change: (step: Step) => Step): ReadonlyArray<Step> =>
  steps.map((step) => {
    if (step.id === id) return withoutRejectedRetry(change(step))
    return step.child ? { ...step, child: { ...step.child, steps: edit(step.child.steps, id, change) } } : step
  })

/** Returns the release that results from a change. Changing the root workflow's definition increments the version. */
export const nextRelease = (release: Release, change: Act["change"], id = ""): Release => {
  const { steps } = release
  const edited = (change: (step: Step) => Step) => ({ ...release, steps: edit(steps, id, change) })
  const versioned = (next: Release) => ({ ...next, version: release.version + 1, before: release })
  const rootStep = steps.find((step) => step.id === id)
  switch (change) {
    case undefined:
      return release
    case "rename":
      return rootStep ? versioned(edited((step) => ({ ...step, renamed: `${step.renamed ?? ""}_` }))) : release
    case "remove":
      // Don't remove a step with several targets, because the migration would have to choose the run's path.
      return rootStep && steps.length > 1 && !rootStep.back && !rootStep.skip
        ? versioned({ ...release, steps: steps.filter((step) => step !== rootStep) })
        : release
    case "unit":
      return versioned({ ...release, unit: 10 * (release.unit ?? 1) })
    case "stamp":
    case "iban":
    case "field":
    case "rowField":
      return versioned({ ...release, [change]: true })
    case "otherBranch":
      return edited((step) => ({ ...step, moreBranches: true, fewerBranches: true }))
    case "retry":
      return edited((step) => ({ ...step, retry: step.retry === "long" ? "short" : "long" }))
    default:
      return edited((step) => ({ ...step, [change]: true }))
  }
}

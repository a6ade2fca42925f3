/** Notes with each transition which earlier visit the next one repeats, and what a later retry has to know of the visit that ends. */
import { Result } from "effect"
import { useName } from "../../../core/engine/keys/keyUses.ts"
import type { Run } from "../../../core/engine/run/Run.ts"
import { readUse } from "../../../core/engine/storedNames.ts"
import type { EarlierVisit, EarlierVisits } from "../../encoding/earlierVisits.ts"
import { storedIdentityOf } from "../../encoding/storedIdentity.ts"
import type { Change } from "../../journal/Journal.ts"
import { unclaimedWait } from "../../journal/names.ts"
import type { WorkflowCode } from "../WorkflowCode.ts"

type Next = NonNullable<Change["next"]>

/** Prepares the metadata of a run for a write. `next` is absent if the write has no transition. */
export const noteRepeats = (
  code: WorkflowCode,
  run: Run,
  earlier: EarlierVisits | undefined,
  next: Next | undefined
): void => {
  earlier?.takeBack(run.seq + 1)
  if (next === undefined) return
  forgetUses(run, earlier)
  if (isUnclaimedWait(code, run)) run.metadata.set(unclaimedWait, run.seq)
  if (earlier !== undefined) repeatSame(code, earlier, run.seq + 1, next)
}

type Texts = Pick<WorkflowCode, "codecs" | "migrations">

/** Lets the next visit, `seq`, repeat an earlier one with the same state and the same payload, if there is one. */
export const repeatSame = (code: Texts, earlier: EarlierVisits, seq: number, next: Next): void => {
  let identity: string | undefined
  earlier.repeat(seq, (visit) => {
    identity ??= identityOfVisit(code, next)
    return presentIdentityOf(code, visit) === identity
  })
}

/** Removes the uses of earlier visits, which the journal has with those. Those that decide `run.workKey` of a repeated visit stay. */
const forgetUses = ({ journal, seq }: Run, earlier: EarlierVisits | undefined): void => {
  const { metadata } = journal!.cells
  for (const name of metadata.keys()) {
    const use = readUse(name)
    if (use === undefined || use.seq === seq) continue
    const decidesKey = use.name === useName("input") || use.name.startsWith(useName("caught"))
    if (!decidesKey || earlier?.workOf(use.seq) === undefined) metadata.delete(name)
  }
}

const isUnclaimedWait = ({ graph }: WorkflowCode, run: Run): boolean => {
  if (run.node.waitsFor.size === 0) return false
  const { firstCall, keyHolder = "time" } = run.signals.waitNotes
  if (firstCall?.signal !== undefined || keyHolder !== "time") return false
  return graph.places.some(({ name, work }) => name === run.state && work?.kind === "wait")
}

const identityOfVisit = ({ codecs }: Texts, { payload, place }: Pick<Next, "place" | "payload">): string =>
  `${place} ${storedIdentityOf(codecs.payload(place), payload)}`

const identities = new WeakMap<EarlierVisit, string>()

/** Returns the identity of a visit as the present code would write it; an empty text if that cannot read it. */
const presentIdentityOf = (code: Texts, visit: EarlierVisit): string => {
  const convert = () => {
    const { payload, place } = code.migrations.visit({ ...visit, seq: visit.work.seq, at: 0 })
    const codec = code.codecs.payload(place)
    return identityOfVisit(code, { place, payload: codec.rewrite(codec.decode(payload)) })
  }
  const identity = identities.get(visit) ?? Result.getOrElse(Result.try(convert), () => "")
  identities.set(visit, identity)
  return identity
}

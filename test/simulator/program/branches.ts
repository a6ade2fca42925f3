/** Builds the handler of a split or forEach state, including its join. */
import { Effect, Stream } from "effect"
import { Join } from "sluice"
import { needsApproval, type Step } from "../life/Life.ts"
import { Down } from "../world/Bank.ts"
import { framesOf } from "./businessIds.ts"
import { schemasOf } from "./definitions.ts"
import { retries, undoOf, visitIn } from "./Program.ts"
import type { State } from "./State.ts"
import { sharedRate } from "./sharedRate.ts"
import { parts, readsTable, readsUnpaid } from "./Table.ts"
import { withinMillis } from "./timeLimits.ts"
import { type Context, type Handler, type Result, type Value, Workflow } from "./untyped.ts"

type PartOf = (context: Context) => string

export const joinPays = ({ child, join, joinPays, list }: Step): boolean =>
  joinPays === true && !join && !child && !list

const rules = {
  all: Join.all,
  any: Join.any,
  allSettled: Join.allSettled,
  within: Join.allSettled({ within: withinMillis })
}

const conditions = {
  two: (successes: ReadonlyArray<Result>) => successes.length >= 2,
  second: (successes: ReadonlyArray<Result>) =>
    successes.some(({ branch, item }) => (branch?.slice(1) ?? item?.id) === parts[1])
}

const ruleOf = ({ join, until }: Step) =>
  until && (join === "allSettled" || join === "within")
    ? Join.allSettled({
        within: rules[join].within,
        until: ({ successes }: { readonly successes: ReadonlyArray<Result> }) => conditions[until](successes)
      })
    : rules[join ?? "all"]

/**
 * Whether a caught branch must never run again. This holds if branch results are stored and only a process restart can
 * repeat the step.
 */
const keepsFallbacks = ({ program, step }: State): boolean => {
  const { acts = [], events = [], forward, noJournal, steps } = program.business.world.life
  const isStored = steps.some(({ id, journal, undo }) => id === step.id && (journal || undo))
  const isRepeated =
    forward || step.retry || step.guard || [...acts, ...events].some(({ act }) => /^(retry|deploy)/.test(act))
  return isStored && !noJournal && !isRepeated
}

const branch = (state: State, partOf: PartOf): unknown => {
  const { child, program, step } = state
  if (child) return Workflow.call(child, (context: Context) => state.inputOf(context, partOf(context)))
  return program.function(step, function* (context) {
    const { item, run } = context
    const id = `${program.begin(step, context)}/${partOf(context)}`
    const { diary, world } = program.business
    if (
      step.fallback &&
      keepsFallbacks(state) &&
      program.counts(step, context) &&
      diary.caughtKeys.has(run.idempotencyKey)
    )
      world.violate("work beside its fallback", id)
    program.business.unloading.judgeAttempt(step, context, id)
    if (step.mutates && item) item.note = "sent"
    const line = yield* state.addLine(context)
    if (line !== undefined) diary.ofBranches.set(id, [...(diary.ofBranches.get(id) ?? []), line])
    const account = item?.account ?? (yield* state.account(context))
    const receipt = yield program.charge(step, { id, key: run.idempotencyKey, runId: run.id, account })
    return { receipt, fee: state.isRefused && partOf(context) === "1" ? 0.5 : 1 }
  })
}

const items = ({ program, step }: State, context: Context) => {
  const { bank, diary, table } = program.business
  const visit = visitIn(context, step)
  const isPaid = (part: string) => {
    const id = `${visit}/${part}`
    if (!step.child) return bank.inForce(id).length > 0
    const own = bank.payments.filter((payment) => payment.id.startsWith(`${id}/`))
    const hasEnded = diary.decisions.some(({ next, path }) => path === id && next === undefined)
    return hasEnded && own.length > 0 && own.every(({ refundedBy }) => refundedBy === undefined)
  }
  const read = readsTable(step) ? table.items(program.release, step, visit, isPaid) : context.payload.rows
  const rows = step.reversed ? read.toReversed() : read
  return step.source === "stream" ? Stream.fromIterable(rows) : rows
}

/** Extracts the successful results, whose shape depends on the join rule. */
const successesOf = ({ join, kind }: Step, results: unknown): ReadonlyArray<Result> => {
  if (join === "any") return [results as Result]
  if (join !== undefined) return (results as { readonly successes: ReadonlyArray<Result> }).successes
  return Object.entries(results as Record<string, Value>).map(([branch, value]) => ({
    value,
    ...(kind === "split" && { branch })
  }))
}

/**
 * Checks that each result belongs to its branch and has not been refunded. Returns the branches or items that are paid.
 */
const paidParts = ({ program, step }: State, context: Context): ReadonlyArray<string> => {
  const { bank, diary, world } = program.business
  const violate = (law: string, id: string) => program.counts(step, context) && world.violate(law, id)
  const refused = new Set<string>()
  const paid = successesOf(step, context.results).flatMap(({ branch, item, value }) => {
    if (typeof value === "string") {
      diary.heard.set(value, world.now)
      return []
    }
    if ("caughtKey" in value) {
      diary.caughtKeys.add(value.caughtKey)
      refused.add(value.part)
      return []
    }
    const payment = "receipt" in value ? bank.find(value.receipt) : undefined
    const id = "receipt" in value ? payment!.id : typeof value.payload === "string" ? value.payload : value.payload.path
    const { part, visit } = framesOf(id).at(-1)!
    if (payment && step.join === "any") program.business.unloading.judgeWinner(step, context, payment.receipt)
    if (payment?.refundedBy !== undefined) violate("join is told of a refunded payment", id)
    if (visit !== visitIn(context, step) || (branch?.slice(1) ?? item?.id ?? part) !== part)
      violate("join is told of another payment", id)
    if ("_tag" in value && value._tag === "Refused") refused.add(part)
    return [part]
  })
  return [...new Set([...paid, ...(readsUnpaid(step) ? parts : [])])].filter((part) => !refused.has(part))
}

export const branches = (state: State): Handler => {
  const { child, definition, name, program, step } = state
  const currentParts = [...parts.slice(step.fewerBranches ? 1 : 0), ...(step.moreBranches ? ["3"] : [])]
  const ordered = step.reversed ? currentParts.toReversed() : currentParts
  /** For a split, returns a record with one value per branch. For a forEach, returns a single value for all items. */
  const each = <A>(make: (partOf: PartOf) => A) =>
    step.kind === "split"
      ? Object.fromEntries(ordered.map((part) => [`p${part}`, make(() => part)]))
      : make(({ item }) => item!.id)
  const work = each((partOf) => branch(state, partOf))
  const limit = step.concurrency ? { concurrency: step.concurrency } : {}
  let all =
    step.kind === "split"
      ? definition.split(
          name,
          { ...(work as object), ...(needsApproval(step) && { approval: Workflow.signal(`Ok${step.id}`) }) },
          limit
        )
      : definition.forEach(name, (context: Context) => items(state, context), work, {
          ...limit,
          ...(step.name && { name: ({ item }: Context) => item!.id })
        })
  const catches = step.fallback && !child && !readsUnpaid(step)
  if (step.each || step.sharedRate || catches)
    all = all.policy(
      each((partOf) => (one: Handler) => {
        const timed = step.each && !child ? one.timeout("5 seconds") : one
        const limited = step.sharedRate ? timed.guard(sharedRate(program)) : timed
        const retried = step.each ? limited.retry(retries[step.each]) : limited
        return catches
          ? retried.catch((context: Context) => ({ caughtKey: context.run.idempotencyKey, part: partOf(context) }))
          : retried
      })
    )
  if (!child && (step.journal || step.undo)) all = all.journal(each(() => schemasOf(program.business.world.life).value))
  if (!child && step.undo) {
    const refunds = each((partOf) =>
      program.refund(
        step,
        (context) => `${visitIn(context, step)}/${partOf(context)}`,
        (context) => step.byKey === true || context.value !== undefined
      )
    )
    const options = step.undoRetry && { retry: retries[step.undoRetry] }
    all = program.usesUndo(step)
      ? all.undo(refunds, options)
      : all.compensate(refunds, { ...options, ...(undoOf(step) === "unfinished" && { unfinished: true }) })
  }
  const join = program.function(step, function* (context) {
    const paid = paidParts(state, context)
    if (step.slowJoin) {
      program.business.world.onMoment("join", step.id, program.process)
      yield { request: Effect.sleep("4 seconds") }
    }
    if (!joinPays(step)) return state.transition(context, "paid", paid)
    const id = `${visitIn(context, step)}/join`
    yield program.pay({ id, key: context.run.idempotencyKey, account: "fees", undo: undoOf(step) })
    return state.transition(context, "paid", [...paid, "join"])
  })
  const joined = all.join(ruleOf(step), join)
  // A durable run cannot store `AllBranchesFailed`, so convert it to a declared failure.
  return step.join === "any" ? joined.catchTag("AllBranchesFailed", () => Effect.fail(new Down())) : joined
}

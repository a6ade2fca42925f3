/** Builds the handler of a split or forEach state, including its join. */
import { Effect, Stream } from "effect"
import { Join } from "sluice"
import { callsChild, needsApproval, type Step } from "../life/Life.ts"
import { Down } from "../world/Bank.ts"
import { activityAccount, activityBranch } from "./activities.ts"
import { framesOf } from "./businessIds.ts"
import { schemasOf } from "./definitions.ts"
import { guarded } from "./guards.ts"
import { retries, undoOptionsOf, visitIn } from "./Program.ts"
import type { State } from "./State.ts"
import { sharedRate } from "./sharedRate.ts"
import { parts, partsOf, readsTable, readsUnpaid } from "./Table.ts"
import { branchTimeoutOf, slowJoinMillis, withinMillis } from "./timeLimits.ts"
import { type Branches, type Context, type Handler, type Result, type Value, Workflow } from "./untyped.ts"

/** Stands for the part in a forEach, where one declaration serves all items. */
const anyItem = "item"

const partIn = (context: Context, part: string): string => (part === anyItem ? context.item!.id : part)

const hasActivities = ({ activity, kind }: Step): boolean => activity === true && kind === "split"

const joinPays = ({ child, join, joinPays, list }: Step): boolean => joinPays === true && !join && !child && !list

const rules = {
  all: Join.all,
  any: Join.any,
  atLeast: Join.atLeast(2),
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
  const { acts = [], events = [], noJournal, retriesAtEnd, steps } = program.business.world.life
  const isStored = steps.some(({ id, journal, undo }) => id === step.id && (journal || undo))
  const isRepeated =
    retriesAtEnd ||
    step.retry ||
    step.guard ||
    [...acts, ...events].some(({ act }) => /^(retry|deploy|skipSignal)/.test(act))
  return isStored && !noJournal && !isRepeated
}

const paying = (state: State, part: string) => {
  const { program, step } = state
  return program.function(step, function* (context) {
    const { item, run } = context
    const id = `${program.begin(step, context)}/${partIn(context, part)}`
    const { diary, world } = program.business
    if (
      step.fallback &&
      keepsFallbacks(state) &&
      program.counts(step, context) &&
      diary.caughtKeys.has(run.idempotencyKey)
    )
      world.violate("work beside its fallback", id)
    program.business.unloading.judgeAttempt(step, context, id)
    if (program.counts(step, context)) program.business.timeouts.judgeAttempt(context, id)
    if (step.mutates && item) item.note = "sent"
    const line = hasActivities(step) ? undefined : yield* state.addLine(context)
    if (line !== undefined) diary.ofBranches.set(id, [...(diary.ofBranches.get(id) ?? []), line])
    const account = hasActivities(step) ? activityAccount : (item?.account ?? (yield* state.account(context)))
    const receipt = yield program.charge(step, { id, key: run.idempotencyKey, runId: run.id, account })
    return { receipt, fee: state.isRefused && partIn(context, part) === "1" ? 0.5 : 1 }
  })
}

/** Whether nothing in the scenario lets a step call `items` again, or execute again as a new step. */
const readsOnce = ({ program, step }: State): boolean => {
  const { acts = [], events = [], noJournal, retriesAtEnd, steps } = program.business.world.life
  const isRepeated = retriesAtEnd || [...acts, ...events].some(({ act }) => /^(retry|deploy|fork|skipSignal)/.test(act))
  return !noJournal && !isRepeated && step.source !== "stream" && steps.some(({ id }) => id === step.id)
}

const items = (state: State, context: Context) => {
  const { program, step } = state
  const { bank, diary, table, world } = program.business
  const visit = visitIn(context, step)
  const hasPaid = bank.payments.some(
    ({ id, key }) =>
      id.startsWith(`${visit}/`) &&
      !id.startsWith(`${visit}/reminder`) &&
      key.startsWith(context.run.idempotencyKey.split("/")[0]!)
  )
  if (hasPaid && readsOnce(state) && program.counts({}, context)) world.violate("list read again", visit)
  const isPaid = (part: string) => {
    const id = `${visit}/${part}`
    if (!step.child) return bank.inForce(id).length > 0
    const own = bank.payments.filter((payment) => payment.id.startsWith(`${id}/`))
    const hasEnded = diary.decisions.some(({ next, path }) => path === id && next === undefined)
    return hasEnded && own.length > 0 && own.every(({ refundedBy }) => refundedBy === undefined)
  }
  const read = readsTable(step)
    ? table.items(program.release, step, visit, isPaid, readsOnce(state))
    : context.payload.rows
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

const policyOf = ({ program, step }: State, part: string) => {
  const { eachTimeout } = step
  const each = callsChild(step, part) ? undefined : step.each
  const catches = step.fallback && !readsUnpaid(step)
  if (!(each || eachTimeout || step.sharedRate || step.guardedBy || catches)) return undefined
  const millis = branchTimeoutOf(step, part)
  return (work: Handler): Handler => {
    let branch = millis < Infinity && eachTimeout !== "all" ? work.timeout(program.limit(eachTimeout, millis)) : work
    if (step.sharedRate) branch = branch.guard(sharedRate(program))
    branch = guarded(step, branch)
    if (each) branch = branch.retry(retries[each])
    if (eachTimeout === "all") branch = branch.timeout(millis)
    if (!catches) return branch
    return branch.catch((context: Context) => {
      program.reportFailure(context, context.error)
      return { caughtKey: context.run.workKey, part: partIn(context, part) }
    })
  }
}

const refundOf = ({ program, step }: State, part: string) =>
  program.refund(
    step,
    (context) => `${visitIn(context, step)}/${partIn(context, part)}`,
    ({ receipt }) => receipt
  )

/** Declares the branches, with their policies, schemas and compensations. */
const declare = (state: State): Branches => {
  const { child, definition, name, program, step } = state
  const isSplit = step.kind === "split"
  const ordered = isSplit ? (step.reversed ? partsOf(step).toReversed() : partsOf(step)) : [anyItem]
  const functions = ordered.filter((part) => !callsChild(step, part))
  const activities = hasActivities(step) ? functions : []
  const notActivities = (some: ReadonlyArray<string>) => some.filter((part) => !activities.includes(part))
  const byBranch = (some: ReadonlyArray<string>, make: (part: string) => unknown) =>
    Object.fromEntries(some.map((part) => [`p${part}`, make(part)]))
  const result = schemasOf(program.business.world.life).value
  const undoOptions = undoOptionsOf(step)
  const refund = (part: string) => refundOf(state, part)
  const policy = (part: string) => policyOf(state, part)
  const workOf = (part: string) => {
    if (callsChild(step, part))
      return Workflow.call(child, (context: Context) => state.inputOf(context, partIn(context, part)))
    const work = paying(state, part)
    if (!activities.includes(part)) return work
    const undo = step.undo ? refund(part) : undefined
    return activityBranch({ work, result, policy: policy(part), undo, undoOptions })
  }
  const limit = step.concurrency ? { concurrency: step.concurrency } : {}
  const split = () => {
    const named = {
      ...byBranch(ordered, workOf),
      ...(needsApproval(step) && { approval: Workflow.signal(`Ok${step.id}`) })
    }
    return step.activity ? Workflow.perform(definition, name, named, limit) : definition.split(name, named, limit)
  }
  let all = isSplit
    ? split()
    : definition.forEach(name, (context: Context) => items(state, context), workOf(anyItem), {
        ...limit,
        ...((step.name || step.source === "stream") && { name: ({ item }: Context) => item!.id })
      })
  const add = (
    method: Exclude<keyof Branches, "join">,
    some: ReadonlyArray<string>,
    make: (part: string) => unknown,
    options?: object
  ) => {
    if (some.length > 0) all = all[method](isSplit ? byBranch(some, make) : make(anyItem), options)
  }
  add("policy", notActivities(ordered).filter(policy), policy)
  if (step.journal || step.undo) add("journal", notActivities(functions), () => result)
  if (step.undo) add("undo", notActivities(functions), refund, undoOptions)
  return all
}

/** Reports the failures in a join's results, or in the error of a join that has too few successes. */
const reportFailures = ({ program }: State, context: Context, source: unknown): void => {
  const { failures = [] }: { readonly failures?: ReadonlyArray<{ readonly error: unknown }> } = Object(source)
  for (const { error } of failures) program.reportFailure(context, error)
}

export const branches = (state: State): Handler => {
  const { program, step } = state
  const join = program.function(step, function* (context) {
    const paid = paidParts(state, context)
    reportFailures(state, context, context.results)
    // A refusal is a success for `until`, although it has paid nothing.
    const isMet = step.join === "within" && step.until && conditions[step.until](successesOf(step, context.results))
    if (program.counts(step, context) && !isMet) program.business.timeouts.judgeJoin(context.run.id, step.id, paid)
    if (step.slowJoin) {
      program.business.world.onMoment("join", step.id, program.process)
      yield { request: Effect.sleep(slowJoinMillis) }
    }
    if (!joinPays(step)) return state.transition(context, "paid", paid)
    const id = `${visitIn(context, step)}/join`
    yield program.pay({ id, key: context.run.idempotencyKey, account: "fees" })
    return state.transition(context, "paid", [...paid, "join"])
  })
  const joined = declare(state).join(ruleOf(step), join)
  if (step.join !== "any" && step.join !== "atLeast") return joined
  // A durable run cannot store these errors, so convert them to a declared failure. The engine reads the function's
  // parameter, so it has one only if there can be a timeout to report.
  const convert = step.eachTimeout
    ? (context: Context) => {
        reportFailures(state, context, context.error)
        return Effect.fail(new Down())
      }
    : () => Effect.fail(new Down())
  return joined.catchTag(step.join === "any" ? "AllBranchesFailed" : "QuorumNotReached", convert)
}

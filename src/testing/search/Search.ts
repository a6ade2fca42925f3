/**
 * Search through every possible order of events of a durable run. Events are answers of partners, results of branches, timeouts, signals,
 * a cancellation, a deploy and the death of its process.
 *
 * Between two processes, the whole state is in the journal and in the world. Both are plain data, so the search can copy, compare and
 * restore them. Fibers within a process cannot be copied. So the search restarts a process with the same choices, up to the first
 * different one. The smallest differences from the usual course come first, so the first counterexample is the simplest one.
 */
import { Clock, Context, Duration, Effect, Exit, type Fiber, Layer, Logger, Scheduler, Scope } from "effect"
import { isEnded } from "../../core/base/status.ts"
import { Memory, make } from "../../durable/backends/memory/MemoryJournal.ts"
import { StoredParts } from "../../durable/backends/memory/StoredParts.ts"
import { StoredWrites } from "../../durable/backends/memory/StoredWrites.ts"
import { Journal } from "../../durable/journal/Journal.ts"
import { type Option, Stage } from "./Stage.ts"

/** Event that happens to a run from outside, at most once. */
export interface Event<W> {
  readonly name: string
  /** Work of a process that only sends messages. It may record the replies in the world. */
  readonly send: (world: W) => Effect.Effect<unknown, unknown, never>
}

export interface Explored<W> {
  /** Layers of the releases, the oldest first, each with everything that executes runs. A deploy replaces one release by the next. */
  readonly releases: ReadonlyArray<Layer.Layer<never, never, Journal>>
  /** Connects the partners of all releases to a stage, with the present world. */
  readonly enter: (stage: Stage, world: W) => void
  /** Layer of a process that only sends messages. */
  readonly client: Layer.Layer<never, never, Journal>
  readonly start: Effect.Effect<unknown, unknown, never>
  readonly events: ReadonlyArray<Event<W>>
  /** Number of times that the process may die. */
  readonly deaths: number
  /** Whether runs never end, because their workflow has no exits. Such runs are checked whenever they wait only for signals. */
  readonly isEndless?: boolean
  /** Times for which no process may be up after a process has died, in milliseconds. */
  readonly outages: ReadonlyArray<number>
  /** World at the start, as plain data. */
  readonly world: W
  /**
   * Returns the problem of a world and of the runs in the journal, if there is one. It is called when all runs have ended or wait only for
   * signals.
   */
  readonly problem: (world: W, runs: ReadonlyArray<EndedRun>) => string | undefined
}

export interface EndedRun {
  readonly workflow: string
  readonly id: string
  readonly status: string
  readonly place: string
  readonly payload: unknown
  readonly reason: string | undefined
  /** Values in the store, in their written form; `null` for a value that was removed. */
  readonly store: Readonly<Record<string, string | null>>
}

/** Limits of a search. */
export interface Bounds {
  /** Number of choices that may differ from the usual course. */
  readonly surprises: number
  /** Largest number of processes to start. */
  readonly processes: number
}

export interface Found {
  readonly problem: string
  /** Events of the search, one line for each process. */
  readonly story: ReadonlyArray<string>
}

export interface Report {
  readonly found: Found | undefined
  /** Number of different situations between two processes. */
  readonly situations: number
  readonly processes: number
  readonly ends: number
}

/** State between two processes. */
interface Situation<W> {
  readonly memory: Memory
  readonly now: number
  readonly world: W
  readonly release: number
  /** Events that have not happened yet, by their positions in the list. */
  readonly events: ReadonlyArray<number>
  readonly deaths: number
  readonly before: Situation<W> | undefined
  readonly story: string
}

/** Start of the next process. */
interface Beginning {
  readonly now: number
  readonly event: number | undefined
  /** Text for the story, if the start is unusual. */
  readonly label?: string
}

/** Time at which each search begins, in milliseconds since the epoch. */
const epoch = 1_700_000_000_000

/** Longest time that a run waits in its process, in milliseconds. Longer timers belong to the process itself. */
const longestTimer = 29_000

/** Number of visits after which the search stops following an endless run. */
const mostVisits = 20

export const explore = <W>(explored: Explored<W>, { processes: most, surprises: mostSurprises }: Bounds): Report =>
  new Search(explored, most, mostSurprises).run()

class Search<W> {
  private readonly explored: Explored<W>
  private readonly most: number
  private readonly mostSurprises: number
  /** Remaining tasks, by their number of differences from the usual course. */
  private readonly tasks: Array<Array<() => void>> = []
  private readonly situations = new Set<string>()
  /** Moments within processes that the search has already reached. */
  private readonly moments = new Set<string>()
  private processes = 0
  private ends = 0
  private found: Found | undefined

  constructor(explored: Explored<W>, most: number, mostSurprises: number) {
    this.explored = explored
    this.most = most
    this.mostSurprises = mostSurprises
  }

  run(): Report {
    const { deaths, events, world } = this.explored
    const first: Situation<W> = {
      ...{ memory: new Memory(), now: epoch, world, release: 0, deaths },
      ...{ events: events.map((_, n) => n), before: undefined, story: "" }
    }
    this.later(0, () => this.follow(first, { now: epoch, event: undefined }, [], 0))
    for (let n = 0; n < this.tasks.length && n <= this.mostSurprises; n++) {
      for (const task of this.tasks[n]!) {
        if (this.found !== undefined || this.processes >= this.most) break
        task()
      }
      this.tasks[n] = []
    }
    const { ends, found, processes, situations } = this
    return { found, situations: situations.size, processes, ends }
  }

  private later(surprises: number, task: () => void): void {
    while (this.tasks.length <= surprises) this.tasks.push([])
    this.tasks[surprises]!.push(task)
  }

  /** Runs a process with the given choices, then with the usual ones. Schedules the alternatives for later. */
  private follow(from: Situation<W>, beginning: Beginning, given: ReadonlyArray<number>, surprises: number): void {
    const { after, choices, counts } = this.play(from, beginning, given)
    for (let at = given.length; at < counts.length; at++)
      for (let other = 1; other < counts[at]!; other++)
        this.later(surprises + 1, () => this.follow(from, beginning, [...choices.slice(0, at), other], surprises + 1))
    if (after !== undefined) this.reach(after, surprises)
  }

  /** Checks a situation, and schedules what can happen next. */
  private reach(situation: Situation<W>, surprises: number): void {
    const key = keyOf(situation)
    if (this.situations.has(key)) return
    this.situations.add(key)
    const { outages } = this.explored
    const { events, memory, now, world } = situation
    const runs = [...memory.runs.values()]
    const haveEnded = runs.every(({ standing }) => isEnded(standing.status))
    const wakes = runs.flatMap(({ holder, standing: { wakeAt } }) => (holder === undefined ? (wakeAt ?? []) : now))
    const isAtRest = this.explored.isEndless === true && wakes.length === 0
    if (haveEnded || isAtRest) {
      this.ends++
      const problem = this.explored.problem(world, runs.map(endedRun))
      if (problem !== undefined) this.found ??= { problem, story: storyOf(situation) }
    }
    if (haveEnded || (isAtRest && events.length === 0)) return
    const wakeAt = Math.max(now, Math.min(...wakes))
    const beginnings: ReadonlyArray<Beginning> = [
      // Due runs continue before an event comes from outside. A waiting run gets events before its timer ends.
      ...(wakeAt <= now ? [{ now, event: undefined }] : []),
      ...events.map((event) => ({ now, event })),
      ...(wakeAt > now && Number.isFinite(wakeAt) ? [{ now: wakeAt, event: undefined }] : []),
      ...(runs.some(({ holder }) => holder !== undefined) ? outages : []).map((time) => ({
        ...{ now: now + time, event: undefined },
        label: `NO PROCESS IS UP FOR ${Duration.format(Duration.millis(time))}`
      }))
    ]
    if (beginnings.length === 0) {
      const problem = "a run never ends: it waits, and no event of the test can continue it"
      this.found ??= { problem, story: storyOf(situation) }
      return
    }
    beginnings.forEach((beginning, n) => {
      const more = surprises + (n === 0 ? 0 : 1)
      this.later(more, () => this.follow(situation, beginning, [], more))
    })
  }

  /** Runs a process until it has nothing left to do, dies, or is replaced. */
  private play(from: Situation<W>, beginning: Beginning, given: ReadonlyArray<number>) {
    this.processes++
    const { explored } = this
    const memory = copyOf(from.memory)
    const stage = new Stage(beginning.now)
    const world = structuredClone(from.world)
    const scope = Scope.makeUnsafe()
    const outside = Context.make(Clock.Clock, stage.clock).pipe(Context.add(Scheduler.Scheduler, stage.scheduler))
    const run = <A, E>(effect: Effect.Effect<A, E>) => Effect.runForkWith(outside)(effect)
    const quiet = Logger.layer([])
    const journal = make(memory)
    const asking: Journal = {
      ...journal,
      commit: (change) => stage.ask("write", [{ name: "", give: () => journal.commit(change) }])
    }
    explored.enter(stage, world)
    const layer = explored.releases[from.release]!
    const building = Layer.buildWithScope(
      Layer.provide(layer, Layer.merge(quiet, Layer.succeed(Journal, asking))),
      scope
    )
    const built = run(building)
    stage.settle()
    const senders: Array<Fiber.Fiber<unknown, unknown>> = []
    const send = (effect: Effect.Effect<unknown, unknown, never>) => {
      const sender = Layer.provide(explored.client, Layer.succeed(Journal, make(memory)))
      senders.push(run(Effect.provide(effect, Layer.merge(quiet, sender))))
    }

    const choices: Array<number> = []
    const counts: Array<number> = []
    const labels: Array<string> = []
    /** Past events. Only the order of decisive events matters. */
    const past: Array<Array<string>> = [[]]
    let { deaths, events, release } = from
    let isOver = false
    let stopping: Fiber.Fiber<void> | undefined
    const sendEvent = (event: number): void => {
      events = events.filter((other) => other !== event)
      send(explored.events[event]!.send(world))
    }
    if (beginning.label !== undefined) labels.push(beginning.label)
    if (from.before === undefined) send(explored.start)
    if (beginning.event !== undefined) {
      labels.push(explored.events[beginning.event]!.name)
      sendEvent(beginning.event)
    }

    const options = (): ReadonlyArray<Option> => {
      const { nextTimer, questions, timesLeft } = stage
      const isTimed = nextTimer !== undefined && timesLeft[0]! < longestTimer
      const timer = isTimed ? [nextTimer] : []
      const isAtWork =
        [...memory.runs.values()].some(({ holder }) => holder !== undefined) ||
        senders.some((sender) => sender.pollUnsafe() === undefined)
      const usual = [...[...questions].flatMap(({ options }) => options), ...timer]
      if (usual.length === 0 || (questions.size === 0 && !isAtWork && stopping === undefined)) return []
      if (stopping !== undefined) return usual
      const dying = {
        label: "THE PROCESS DIES",
        isDecisive: true,
        take: () => {
          isOver = true
        }
      }
      const stop = {
        label: "A NEW RELEASE",
        isDecisive: true,
        take: () => {
          stopping = run(Scope.close(scope, Exit.void))
        }
      }
      return [
        ...usual,
        ...events.map((n) => ({ label: explored.events[n]!.name, isDecisive: true, take: () => sendEvent(n) })),
        ...(release + 1 < explored.releases.length ? [stop] : []),
        ...(deaths > 0 ? [dying] : [])
      ]
    }

    while (!isOver) {
      stage.settle()
      // A run that repeats states without an event would be followed for ever.
      if (explored.isEndless === true && [...memory.runs.values()].some(({ visits }) => visits.length > mostVisits))
        return { after: undefined, choices, counts }
      if (stopping?.pollUnsafe() !== undefined) {
        release++
        break
      }
      const enabled = options()
      if (enabled.length === 0) break
      if (choices.length >= given.length && choices.length > 0) {
        const moment = JSON.stringify([
          keyOf({ ...from, memory, now: stage.now, world, events, deaths, release }),
          ...[stopping !== undefined, past.map((all) => [...all].sort())],
          ...[[...stage.questions].map(({ label }) => label).sort(), stage.timesLeft]
        ])
        if (this.moments.has(moment)) return { after: undefined, choices, counts }
        this.moments.add(moment)
      }
      const choice = given[choices.length] ?? 0
      choices.push(choice)
      counts.push(enabled.length)
      const { isDecisive, label, take } = enabled[choice]!
      if (label !== "") labels.push(label)
      if (isDecisive) past.push([label], [])
      else past.at(-1)!.push(label)
      take()
    }
    if (isOver) deaths--
    const failure = built.pollUnsafe()
    if (failure !== undefined && Exit.isFailure(failure)) throw new Error(`No process began: ${failure.cause}`)
    const after: Situation<W> = {
      ...{ memory, now: stage.now, world, release, events, deaths },
      ...{ before: from, story: labels.join(" · ") }
    }
    return { after, choices, counts }
  }
}

const storyOf = <W>(situation: Situation<W>): ReadonlyArray<string> => {
  const story: Array<string> = []
  for (let at: Situation<W> | undefined = situation; at !== undefined; at = at.before) story.unshift(at.story)
  return story.filter((text) => text !== "")
}

type Kept = Memory["runs"] extends Map<number, infer K> ? K : never

/** Copies a memory, without the owners of runs. */
const copyOf = (memory: Memory): Memory => {
  const copy = new Memory()
  // The copy continues the count, so that numbers are never reused.
  Object.assign(copy, { count: (memory as unknown as { readonly count: number }).count })
  for (const [key, run] of memory.runs) copy.runs.set(key, copyRun(run))
  for (const [name, value] of Object.entries(memory))
    if (name !== "runs" && value instanceof Map) Object.assign(copy, { [name]: new Map(value) })
  return copy
}

/** Copies a run. Its lists and maps may grow later, but their elements never change. */
const copyRun = (run: Kept): Kept => ({
  ...run,
  visits: [...run.visits],
  known: new Map(run.known),
  parts: new StoredParts(run.parts.toJSON()),
  writes: new StoredWrites(run.writes.toJSON()),
  ...(run.named && { named: [...run.named] })
})

const endedRun = ({ record, standing, visits, writes }: Kept): EndedRun => {
  const { payload, place } = visits.at(-1)!
  const { id, workflow } = record
  const store = Object.fromEntries(writes.toJSON().map(({ name, value }) => [name, value]))
  return { workflow, id, status: standing.status, place, payload: JSON.parse(payload), reason: standing.reason, store }
}

/**
 * Returns a key that is equal for situations with the same possible futures. Times are relative to the present, and random parts of ids
 * are removed.
 */
const keyOf = <W>({ deaths, events, memory, now, release, world }: Situation<W>): string => {
  const runs = [...memory.runs.values()].map(
    ({ began, holder, inbox, isFirst, parts, record, recoveries, standing, visits, writes }) => [
      ...[
        record.workflow,
        record.id,
        record.version,
        standing.status,
        standing.waitsFor,
        standing.notes,
        standing.reason
      ],
      ...[
        holder !== undefined,
        isFirst,
        began && began - now,
        recoveries,
        standing.wakeAt && standing.wakeAt - now,
        writes
      ],
      visits.map(({ payload, place }) => [place, payload]),
      inbox.map(({ kind, name, payload }) => [kind, name, payload]),
      parts
    ]
  )
  return JSON.stringify([runs, world, release, events, deaths])
    .replace(/\b17\d{11}\b/g, (at) => String(Number(at) - now))
    .replace(/(?<=test\/)[0-9a-z]{8}(?=[/"\\])/g, "")
}

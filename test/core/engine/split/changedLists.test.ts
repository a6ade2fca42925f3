/**
 * Retries a `forEach` with every kind of list, item and change. The first attempt fails at the item "b", so it never
 * starts "c". The run must warn about lost results if, and only if, an item that it knew has left the list.
 */
import { Effect, Stream } from "effect"
import { Join, type Workflow } from "sluice"
import type { Handler } from "sluice/types"
import { describe, expect, it } from "vitest"
import { Job, leftList, runLogged } from "../../../support/job.ts"

type Item = string | { readonly id: string }
const idOf = (item: Item): string => (typeof item === "string" ? item : item.id)

const sources = {
  list: (items: ReadonlyArray<Item>): Iterable<Item> | Stream.Stream<Item> => items,
  set: (items: ReadonlyArray<Item>) => new Set(items),
  iterator: (items: ReadonlyArray<Item>) => items.values(),
  stream: (items: ReadonlyArray<Item>) => Stream.fromIterable(items)
}

const namings = {
  strings: { toItem: (id: string): Item => id, options: {} },
  objects: { toItem: (id: string): Item => ({ id }), options: {} },
  "named objects": {
    toItem: (id: string): Item => ({ id }),
    options: { name: ({ item }: { item: Item }) => idOf(item) }
  }
}

const failAtB = (attempt: number, item: Item) =>
  attempt === 1 && idOf(item) === "b" ? Effect.fail("busy") : Effect.void

interface Context {
  readonly attempt: number
  readonly item: Item
  readonly run: { readonly idempotencyKey: string }
}

const withKey = ({ attempt, item, run }: Context) => Effect.as(failAtB(attempt, item), run.idempotencyKey)
const withoutKey = ({ attempt, item }: Context) => failAtB(attempt, item)

type Lists = (context: { readonly attempt: number }) => ReadonlyArray<string>
type Work = Handler<typeof Job, "Work", "Done", unknown, never>

const laterLists = ["abc", "cba", "abcd", "dabc", "bc", "ab", "bcd", "abd", "xyz", "a"]

/** Returns the later lists for which a run warns. */
const warnedLists = async (makeWork: (lists: Lists) => Work) => {
  const warned: Array<string> = []
  for (const later of laterLists) {
    const Work = makeWork(({ attempt }) => [...(attempt === 1 ? "abc" : later)])
    const { warnings } = await runLogged(Job.implement({ Work }).run(0))
    expect(warnings).toEqual(warnings.slice(0, 1).map(() => expect.stringContaining(leftList)))
    if (warnings.length > 0) warned.push(later)
  }
  return warned
}

const lacking = (ids: string) => laterLists.filter((later) => [...ids].some((id) => !later.includes(id)))
const shorterThan = (length: number) => laterLists.filter((later) => later.length < length)

describe.each(Object.entries(sources))("a retried `forEach` over a %s", (kind, source) => {
  const isLazy = kind === "iterator" || kind === "stream"
  const known = isLazy ? "ab" : "abc"

  describe.each(Object.entries(namings))("of %s", (naming, { options, toItem }) => {
    const forEach = (lists: Lists, each: (context: Context) => Effect.Effect<unknown, string>) =>
      Job.forEach("Work", (context) => source(lists(context).map(toItem)), each, { concurrency: 1, ...options })

    it("compares the items if they use their keys", async () => {
      const warned = await warnedLists((lists) =>
        forEach(lists, withKey)
          .join(Join.all, ({ to }) => to.Done(0))
          .retry({ times: 1 })
      )
      expect(warned).toEqual(lacking(known))
    })

    it("compares the items if the join reads their results", async () => {
      const warned = await warnedLists((lists) =>
        forEach(lists, withoutKey)
          .join(Join.all, ({ results, to }) => to.Done(results.length))
          .retry({ times: 1 })
      )
      // An object without a name is serialized only for its key, so these objects are just counted.
      expect(warned).toEqual(naming === "objects" ? shorterThan(known.length) : lacking(known))
    })

    it("only counts the items if nothing depends on their names", async () => {
      const warned = await warnedLists((lists) =>
        forEach(lists, withoutKey)
          .join(Join.all, ({ to }) => to.Done(0))
          .retry({ times: 1 })
      )
      expect(warned).toEqual(shorterThan(2))
    })
  })
})

const fromList = (lists: Lists, each: (context: Context) => Effect.Effect<unknown, string>) =>
  Job.forEach("Work", lists, each, { concurrency: 1 })
const failingOnce = ({ attempt, to }: Workflow.Context<typeof Job, "Work">) =>
  attempt === 1 ? Effect.fail("busy") : Effect.succeed(to.Done(0))
const succeeding = ({ run }: Context) => Effect.succeed(run.idempotencyKey)

it("a retry that fails too warns only if a new item may have replaced one that has left", async () => {
  const warned = await warnedLists((lists) =>
    fromList(lists, ({ run }) => Effect.fail(run.idempotencyKey))
      .join(Join.all, ({ to }) => to.Done(0))
      .retry({ times: 1 })
      .catch(({ to }) => to.Done(0))
  )
  expect(warned).toEqual(["bcd", "abd", "xyz"])
})

it("a join that needs only its first item warns if an item has been replaced, or if it has read all of a shorter list", async () => {
  const warned = await warnedLists((lists) =>
    fromList(lists, succeeding).join(Join.any, failingOnce).retry({ times: 1 })
  )
  expect(warned).toEqual(lacking("abc"))
})

it.each([
  ["`until`", Join.allSettled({ until: () => true })],
  ["`within`", Join.allSettled({ within: 1 })]
])("a join that %s ends before the end of its iterator misses no items", async (_, rule) => {
  const Work = Job.forEach(
    "Work",
    () => ["a", "b", "c"].values(),
    ({ attempt, item, run }) => (attempt === 2 && item === "b" ? Effect.never : Effect.succeed(run.idempotencyKey)),
    { concurrency: 1 }
  )
    .join(rule, failingOnce)
    .retry({ times: 1 })
  expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({ result: 0, warnings: [] })
})

it.each([
  ["no options", Join.allSettled],
  ["`within: undefined`", Join.allSettled({ within: undefined })],
  ["`failures`", Join.allSettled({ failures: 1 })]
])("`Join.allSettled` with %s reads all of an iterator, and so warns about a shorter one", async (_, rule) => {
  const warned = await warnedLists((lists) =>
    Job.forEach("Work", (context) => lists(context).values(), succeeding)
      .join(rule, failingOnce)
      .retry({ times: 1 })
  )
  expect(warned).toEqual(lacking("abc"))
})

it("a `forEach` that cannot be retried reads an item only once, for its key", async () => {
  let reads = 0
  const item = {
    get id() {
      return String(++reads)
    }
  }
  const Work = Job.forEach("Work", () => [item], succeeding).join(Join.all, ({ to }) => to.Done(reads))
  expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({ result: 1, warnings: [] })
})

it("a join that succeeds in its first attempt does not call `name` for the items that never start", async () => {
  const named: Array<string> = []
  const name = ({ item }: { readonly item: string }) => String(named.push(item))
  const Work = Job.forEach("Work", () => [..."abc"], succeeding, { concurrency: 1, name })
    .join(Join.any, ({ to }) => to.Done(named))
    .retry({ times: 1 })
  expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({ result: ["a"], warnings: [] })
})

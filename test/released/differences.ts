/** A text in the snapshot of a release that has to be another one, because the release was wrong there, or because it asserts an exact type that has grown. */
interface Difference {
  /** The file in the snapshot; `output.txt` is what the examples print. */
  readonly file: string
  readonly from: string
  readonly to: string
  readonly reason: string
}

/** Exact types that grew when handlers became able to be async functions. */
const forAsyncFunctions: ReadonlyArray<Difference> = [
  ...["test-d/context.test-d.ts", "test-d/rollback.test-d.ts"].map((file) => ({
    file,
    from: ', "input" | ',
    to: ', "abortSignal" | "input" | ',
    reason: "Each context has one more key, for async functions"
  })),
  {
    file: "test-d/context.test-d.ts",
    from: "Is<typeof store.keys, Effect.Effect<",
    to: 'Is<typeof store.keys, import("sluice/types").Awaitable<',
    reason: "An operation of the store is an Effect that can also be awaited"
  },
  {
    file: "test-d/waiting.test-d.ts",
    from: "[limit: Duration.Input | DateTime.DateTime",
    to: "[limit: Duration.Input | DateTime.DateTime | Date",
    reason: "A delayed transition also takes a Date"
  }
]

/** All differences, by release. */
export const differences: Readonly<Record<string, ReadonlyArray<Difference>>> = {
  "0.1.0a": [
    {
      file: "examples/durable-orders/town.ts",
      from: "HttpRouter.schemaPathParams(Params)",
      to: `HttpRouter.schemaPathParams(Params).pipe(
      Effect.map(({ key, kind }) => ({ kind, key: key.replace(/\\/\\w{8}(?=\\/)/, "") }))
    )`,
      reason:
        "The keys of two runs of one id were the same, and a bank charged one of them: each start has 8 random characters in them"
    },
    ...forAsyncFunctions
  ],
  "0.1.0b": forAsyncFunctions
}

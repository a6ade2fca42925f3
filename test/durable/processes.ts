/** Journals as other processes have them: real ones, which can be stopped and killed. */
import { fork } from "node:child_process"
import { once } from "node:events"
import { join } from "node:path"
import { Effect, Latch, type Scope } from "effect"
import { JournalUnavailable } from "sluice/durable"
import type { PostgresOptions, SqliteOptions } from "sluice/types"
import type { Journal } from "../../src/durable/journal/Journal.ts"

/** The journal that a process opens: one in a file, or in the server of a URL. */
export type Options = SqliteOptions | (PostgresOptions & { readonly url: string })

/** What a process is to do with its journal. */
export interface Call {
  readonly n: number
  readonly method: keyof Journal
  readonly args: ReadonlyArray<unknown>
}

/** What it says. */
export type Reply =
  | { readonly _tag: "Ready" }
  | { readonly _tag: "Changed" }
  | { readonly _tag: "Lost" }
  | { readonly _tag: "Done"; readonly n: number; readonly value: unknown }
  | { readonly _tag: "Failed"; readonly n: number; readonly reason: string }

/** Another process. */
export interface Other {
  readonly pid: number
  readonly journal: Journal
  /** Open when something has changed for it as the owner of the runs. */
  readonly changed: Latch.Latch
  /** Open when it was taken for dead, and knows it. */
  readonly lost: Latch.Latch
  /** Sends it a signal, and waits for its end if that is what it is for. */
  readonly kill: (signal: "SIGKILL" | "SIGSTOP" | "SIGCONT") => Effect.Effect<void>
}

/** Begins a process, which ends with the scope. */
export const begin = (options: Options): Effect.Effect<Other, never, Scope.Scope> =>
  Effect.gen(function* () {
    const child = fork(join(import.meta.dirname, "journalProcess.ts"), [JSON.stringify(options)], {
      serialization: "advanced",
      execArgv: ["--import", join(import.meta.dirname, "../support/register.mjs")]
    })
    const exited = once(child, "exit")
    const kill: Other["kill"] = (signal) =>
      Effect.promise(async () => {
        child.kill(signal)
        if (signal === "SIGKILL") await exited
      })
    yield* Effect.addFinalizer(() => kill("SIGKILL"))

    const ready = Latch.makeUnsafe()
    const changed = Latch.makeUnsafe()
    const lost = Latch.makeUnsafe()
    const waiting = new Map<number, (result: Effect.Effect<unknown, JournalUnavailable>) => void>()
    child.on("message", (reply: Reply) => {
      if (reply._tag === "Ready") ready.openUnsafe()
      else if (reply._tag === "Changed") changed.openUnsafe()
      else if (reply._tag === "Lost") lost.openUnsafe()
      else
        waiting.get(reply.n)?.(
          reply._tag === "Done" ? Effect.succeed(reply.value) : new JournalUnavailable({ reason: reply.reason })
        )
    })
    const ending = new JournalUnavailable({ reason: "The process has ended" })
    child.once("exit", () => {
      // Nothing else would end what still waits for an answer.
      for (const resume of waiting.values()) resume(ending)
    })
    const ended = Effect.andThen(
      Effect.promise(() => exited),
      Effect.die(new Error("The process has ended before it had its journal"))
    )
    yield* Effect.raceFirst(ready.await, ended)

    const call =
      (method: keyof Journal) =>
      (...given: ReadonlyArray<unknown>) =>
        Effect.callback<unknown, JournalUnavailable>((resume) => {
          const n = waiting.size
          waiting.set(n, resume)
          // A function stays here: that of `own` is the latch.
          const args = given.filter((argument) => typeof argument !== "function")
          // The process may have died before its end is reported. Without a callback, Node would report that as an error of the child.
          child.send({ n, method, args } satisfies Call, (error) => {
            if (error !== null) resume(ending)
          })
        })
    // Each method is that of the journal over there, which gives what its type says.
    const journal = new Proxy({}, { get: (_, method) => call(method as keyof Journal) }) as Journal
    return { pid: child.pid!, journal, changed, lost, kill }
  })

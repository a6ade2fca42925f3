/** Opens journals in real child processes, so that tests can suspend and kill them. */
import { fork } from "node:child_process"
import { once } from "node:events"
import { join } from "node:path"
import { Effect, Latch, type Scope } from "effect"
import { JournalUnavailable } from "sluice/durable"
import type { PostgresOptions, SqliteOptions } from "sluice/types"
import type { Journal } from "../../src/durable/journal/Journal.ts"

/** Selects the journal that the child process opens: a SQLite file, or the PostgreSQL server at `url`. */
export type Options = SqliteOptions | (PostgresOptions & { readonly url: string })

/** Asks the child process to call a method of its journal. */
export interface Call {
  readonly n: number
  readonly method: keyof Journal
  readonly args: ReadonlyArray<unknown>
}

/** A message from the child process. */
export type Reply =
  | { readonly _tag: "Ready" }
  | { readonly _tag: "Changed" }
  | { readonly _tag: "Lost" }
  | { readonly _tag: "Done"; readonly n: number; readonly value: unknown }
  | { readonly _tag: "Failed"; readonly n: number; readonly reason: string }

/** A handle to a child process. */
export interface Other {
  readonly pid: number
  readonly journal: Journal
  /** Opens when the journal notifies the process, as the owner of runs, of a change. */
  readonly changed: Latch.Latch
  /** Opens when the process learns that it was presumed dead. */
  readonly lost: Latch.Latch
  /** Sends a signal to the process. For SIGKILL, also waits until the process has exited. */
  readonly kill: (signal: "SIGKILL" | "SIGSTOP" | "SIGCONT") => Effect.Effect<void>
}

/** Starts a child process, which is killed when the scope closes. */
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
      // Fail the pending calls, which would otherwise wait forever.
      for (const resume of waiting.values()) resume(ending)
    })
    const ended = Effect.andThen(
      Effect.promise(() => exited),
      Effect.die(new Error("The process has ended before it had its journal"))
    )
    yield* Effect.raceFirst(ready.await, ended)

    const call =
      (method: keyof Journal) =>
      (...allArgs: ReadonlyArray<unknown>) =>
        Effect.callback<unknown, JournalUnavailable>((resume) => {
          const n = waiting.size
          waiting.set(n, resume)
          // Functions cannot be sent to another process. The callbacks of `own` are replaced by the latches.
          const args = allArgs.filter((argument) => typeof argument !== "function")
          // The process may have died before its end is reported. Without a callback, Node would report that as an error of the child.
          child.send({ n, method, args } satisfies Call, (error) => {
            if (error !== null) resume(ending)
          })
        })
    // The cast is sound because every call is forwarded to the same method of the child's real journal.
    const journal = new Proxy({}, { get: (_, method) => call(method as keyof Journal) }) as Journal
    return { pid: child.pid!, journal, changed, lost, kill }
  })

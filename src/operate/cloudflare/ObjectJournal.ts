/**
 * Journal in a Durable Object of Cloudflare. Each object is a whole journal, like a file: name one for each tenant or shard. It executes its
 * runs under its alarm, and sleeps when nothing is due. Workers use it as other processes use a file, by `Durable.client`.
 *
 * Only workerd loads this module. It needs no `nodejs_compat`. The class must be in `new_sqlite_classes`.
 */
// biome-ignore lint/suspicious/noTsIgnore: there is no error where the types of Cloudflare are installed.
// @ts-ignore Only workerd has this module, and only a program for it has its types.
import { DurableObject } from "cloudflare:workers"
import { Effect, Layer } from "effect"
import { InvalidOptions } from "../../core/base/Errors.ts"
import type { Problem } from "../../core/types/Problem.ts"
import { answer } from "../../durable/backends/cloudflare/answer.ts"
import type { ObjectAnswer, ObjectCall } from "../../durable/backends/cloudflare/protocol.ts"
import { remoteJournal, type Stub } from "../../durable/backends/cloudflare/remoteJournal.ts"
import { type ObjectStorage, type OpenStorage, openStorage } from "../../durable/backends/cloudflare/storage.ts"
import { type Codecs, codecProblems } from "../../durable/journal/encodedJournal.ts"
import { Journal } from "../../durable/journal/Journal.ts"
import { work } from "../../durable/worker/work.ts"
import { type AnyLayers, inOrder, type NeededBy } from "../../promise/provide.ts"
import { Alarm } from "./Alarm.ts"

/** Durable Object with a journal. Its methods are for the platform and for `layer`. A user's declaration file can spell out this alias. */
type JournalObject = {
  /** The types of Cloudflare know the classes of objects by this. */
  readonly __DURABLE_OBJECT_BRAND: never
  journal(call: never): Promise<unknown>
  alarm(info?: { readonly isRetry: boolean }): Promise<void>
}

/** `unknown` if the Layers need only the journal and the Layers before them. */
type Complete<L, Missing = Exclude<NeededBy<L extends AnyLayers ? L : readonly [Extract<L, Layer.Any>]>, Journal>> = [
  Missing
] extends [never]
  ? unknown
  : Problem<readonly ["provide this service: an object gives its Layers only the journal", Missing]>

/**
 * Makes a class of Durable Objects. `workflows` returns a Layer of durable workflows, or a list of Layers in which each has the services of
 * those before it. The object builds them whenever something is due, and closes them before it sleeps.
 *
 * `codec` returns the codec for the stored data. Workers need none.
 *
 * ```ts
 * import { Schema } from "effect"
 * import { Workflow } from "sluice"
 * import * as Durable from "sluice/durable"
 * import * as ObjectJournal from "sluice/durable/cloudflare"
 *
 * class Greeting extends Workflow.define("Greeting")
 *   .state("Greet", Schema.String, ["Greeted"])
 *   .exit("Greeted", Schema.String)
 *   .start("Greet") {}
 *
 * const greeting = Greeting.implement({ Greet: ({ payload, to }) => to.Greeted(`Hello ${payload}`) })
 *
 * export class Greetings extends ObjectJournal.make(() => Durable.layer(greeting)) {}
 * ```
 */
export const make = <Env, const L extends Layer.Any | AnyLayers>(
  workflows: ((env: Env) => L) & NoInfer<Complete<L>>,
  { codec }: { readonly codec?: ((env: Env) => Codecs | undefined) | undefined } = {}
): (new (
  ctx: { readonly storage: unknown },
  env: Env
) => JournalObject) =>
  // The constructor of the platform takes what the platform has given.
  class extends (DurableObject as new (ctx: unknown, env: Env) => object) {
    declare readonly __DURABLE_OBJECT_BRAND: never
    readonly #storage: ObjectStorage
    readonly #env: Env
    readonly #alarm: Alarm
    #opened: OpenStorage | undefined

    constructor(ctx: { readonly storage: unknown }, env: Env) {
      super(ctx, env)
      // `storageProblems` checks it before its first use.
      this.#storage = ctx.storage as ObjectStorage
      this.#env = env
      const working = Effect.suspend(() => {
        const layers = inOrder([workflows(env)].flat())
        return Effect.provideService(work(layers), Journal, this.#open().journal)
      })
      this.#alarm = new Alarm(this.#storage, working)
    }

    journal(call: ObjectCall): Promise<ObjectAnswer> {
      return answer(
        this.#storage,
        () => this.#open(),
        () => this.#alarm.wake(),
        call
      )
    }

    alarm(info?: { readonly isRetry: boolean }): Promise<void> {
      // A subclass may not have passed the argument on.
      return this.#alarm.ring(info?.isRetry ?? true)
    }

    /** The constructor does not open the storage, as callers would take its errors for those of the platform. */
    #open(): OpenStorage {
      if (this.#opened !== undefined) return this.#opened
      const codecs = codec?.(this.#env)
      const problems = [...codecProblems(codecs), ...storageProblems(this.#storage)]
      if (problems.length > 0) throw new InvalidOptions({ of: "ObjectJournal.make", problems })
      this.#opened = openStorage(this.#storage, codecs)
      // The jobs of a scheduler begin with the first work.
      if (this.#opened.isNew) this.#alarm.wake()
      return this.#opened
    }
  }

const storageProblems = (storage: ObjectStorage): ReadonlyArray<string> => {
  try {
    storage.sql.exec("select 1")
    return []
  } catch (error) {
    return [`the class has no SQLite: name it in \`new_sqlite_classes\` of its migration (${String(error)})`]
  }
}

/**
 * Journal of the object with a name, for `Durable.client` or `open.client` in a Worker or in another object. `objects` is the binding of a
 * class from `make`.
 *
 * A call that the platform breaks is repeated for about six seconds, and takes effect once. After that, it fails with `JournalUnavailable`.
 */
export const layer = (objects: { getByName(name: string): unknown }, name: string): Layer.Layer<Journal> => {
  const problems = [
    ...(typeof objects?.getByName === "function"
      ? []
      : ["the first argument is no binding of Durable Objects: see `durable_objects.bindings` in wrangler.jsonc"]),
    ...(typeof name === "string" && name !== "" ? [] : [`the name of an object must be a text, not '${name}'`])
  ]
  if (problems.length > 0) throw new InvalidOptions({ of: "ObjectJournal.layer", problems })
  // An object of another class refuses the call.
  return Layer.sync(Journal, () => remoteJournal(() => objects.getByName(name) as Stub))
}

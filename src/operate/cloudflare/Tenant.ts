/** The journal of an object and the work on it, until `deleteAll()`. */
import { type Context, Effect } from "effect"
import { InvalidOptions } from "../../core/base/Errors.ts"
import { type AnyLayers, chainLayers } from "../../core/builder/provideLayers.ts"
import type { ObjectCall, ObjectResponse } from "../../durable/backends/cloudflare/protocol.ts"
import { handleCall } from "../../durable/backends/cloudflare/rpcServer.ts"
import type { Subscribers } from "../../durable/backends/cloudflare/Subscribers.ts"
import { type ObjectStorage, type OpenStorage, openStorage } from "../../durable/backends/cloudflare/storage.ts"
import { yieldToRuntime } from "../../durable/backends/cloudflare/yieldToRuntime.ts"
import { type Codecs, codecProblems } from "../../durable/journal/encodedJournal.ts"
import { Journal } from "../../durable/journal/Journal.ts"
import { workInContext } from "../../durable/worker/serverless/work.ts"
import { Alarm } from "./Alarm.ts"

/** Time until an object tries again whose Layer has failed, in milliseconds. */
const afterFailure = 60_000

export interface TenantOptions {
  readonly storage: ObjectStorage
  readonly subscribers: Subscribers
  readonly logging: Context.Context<never>
  readonly layers: () => AnyLayers
  readonly codecs: () => Codecs | undefined
}

export class Tenant {
  readonly alarm: Alarm
  private readonly options: TenantOptions
  private opened: OpenStorage | undefined

  constructor(options: TenantOptions) {
    this.options = options
    const { layers, logging, storage, subscribers } = options
    const working = Effect.suspend(() => {
      const { journal, whenDeleted } = this.open()
      const due = Effect.provideService(
        workInContext(chainLayers(layers())),
        Journal,
        yieldToRuntime(subscribers.withNotifications(journal), storage)
      )
      return Effect.raceFirst(due, Effect.as(whenDeleted, undefined))
    })
    const next = Effect.matchCauseEffect(working, {
      onSuccess: (next) => Effect.succeed(next?.epochMilliseconds),
      onFailure: (cause) =>
        this.isDeleted()
          ? Effect.undefined
          : Effect.as(
              Effect.logError("The Durable Object cannot execute its runs, and tries again in a minute", cause),
              Date.now() + afterFailure
            )
    })
    this.alarm = new Alarm(storage, Effect.provideContext(next, logging), () => this.isDeleted())
  }

  isDeleted(): boolean {
    return this.opened?.isDeleted() ?? false
  }

  answer(call: ObjectCall): Promise<ObjectResponse> {
    return handleCall(
      this.options.storage,
      () => this.open(),
      () => this.alarm.wake(),
      call
    )
  }

  /** The constructor does not open the storage, as callers would take its errors for those of the platform. */
  private open(): OpenStorage {
    if (this.opened !== undefined) return this.opened
    const { storage, subscribers } = this.options
    const codecs = this.options.codecs()
    const problems = [...codecProblems(codecs), ...storageProblems(storage)]
    if (problems.length > 0) throw new InvalidOptions({ of: "ObjectJournal.make", problems })
    this.opened = openStorage(storage, codecs, subscribers)
    // The jobs of a scheduler begin with the first work.
    if (this.opened.isNew) this.alarm.wake()
    return this.opened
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

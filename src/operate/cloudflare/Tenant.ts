/**
 * Holds a Durable Object's open journal and the alarm that executes its runs. After `deleteAll()` wipes the object's
 * storage, the `Tenant` is replaced by a new one.
 */
import { type Context, Effect } from "effect"
import { InvalidOptions } from "../../core/base/Errors.ts"
import { log } from "../../core/base/log.ts"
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

/** How long the object waits before trying again after its Layers have failed. */
const retryDelayMillis = 60_000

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
  private openedStorage: OpenStorage | undefined

  constructor(options: TenantOptions) {
    this.options = options
    const { layers, logging, storage, subscribers } = options
    const runDueWork = Effect.suspend(() => {
      const { journal, whenDeleted } = this.open()
      const work = Effect.provideService(
        workInContext(chainLayers(layers())),
        Journal,
        yieldToRuntime(subscribers.withNotifications(journal), storage)
      )
      return Effect.raceFirst(work, Effect.as(whenDeleted, undefined))
    })
    const workAndGetNextDue = Effect.matchCauseEffect(runDueWork, {
      onSuccess: (nextDue) => Effect.succeed(nextDue?.epochMilliseconds),
      onFailure: (cause) =>
        this.isDeleted()
          ? Effect.undefined
          : Effect.as(
              log("Error", "The Durable Object cannot execute its runs, and tries again in a minute", cause),
              Date.now() + retryDelayMillis
            )
    })
    this.alarm = new Alarm(storage, Effect.provideContext(workAndGetNextDue, logging), () => this.isDeleted())
  }

  isDeleted(): boolean {
    return this.openedStorage?.isDeleted() ?? false
  }

  handleCall(call: ObjectCall): Promise<ObjectResponse> {
    return handleCall(
      this.options.storage,
      () => this.open(),
      () => this.alarm.wake(),
      call
    )
  }

  /**
   * Opens the storage on first use. We avoid doing this in the constructor, because an error thrown there would look to
   * clients like a failure of Cloudflare itself.
   */
  private open(): OpenStorage {
    if (this.openedStorage !== undefined) return this.openedStorage
    const { storage, subscribers } = this.options
    const codecs = this.options.codecs()
    const problems = [...codecProblems(codecs), ...storageProblems(storage)]
    if (problems.length > 0) throw new InvalidOptions({ of: "ObjectJournal.make", problems })
    this.openedStorage = openStorage(storage, codecs, subscribers)
    // Wake a brand-new object once, because its scheduled jobs are only registered when its alarm first fires.
    if (this.openedStorage.isNew) this.alarm.wake()
    return this.openedStorage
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

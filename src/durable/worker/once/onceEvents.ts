/**
 * Events that a function of `once` emits to the stream. Its row has them, and they are emitted after the commit. So a step that finds the
 * row after a crash emits them again, and a transaction that is repeated emits them once.
 */
import { Effect, Exit, Record } from "effect"
import type { Emit } from "../../../core/engine/model.ts"
import type { Graph } from "../../../core/graph/Graph.ts"
import { codecsOf } from "../../encoding/codecs.ts"
import type { Changes, StoredResult } from "../../encoding/onceResult.ts"
import { onceEvents } from "../../journal/names.ts"
import type { RunStream } from "../stream/RunStream.ts"

type Recorded = Array<readonly [event: string, payload: string]>

export class OnceEvents {
  private readonly graph: Graph
  private readonly stream: RunStream
  private readonly emit: Emit
  private recorded: Recorded = []

  constructor(graph: Graph, stream: RunStream, emit: Emit) {
    this.graph = graph
    this.stream = stream
    this.emit = emit
  }

  /** Returns `emit` for the next call of the function. Its `Operation`s stay those of the engine, which warns of unused ones. */
  record(): Emit {
    const recorded: Recorded = []
    this.recorded = recorded
    return Record.map(this.emit, (emit, event) =>
      this.isStreamed(event)
        ? (payload: unknown) =>
            Object.assign(emit(payload), {
              execute: () => Exit.succeed(void recorded.push([event, this.stream.encode(event, payload)]))
            })
        : emit
    )
  }

  /** What the row has beside the changes of the store. */
  get entry(): Changes {
    return this.recorded.length === 0 ? {} : { [onceEvents]: JSON.stringify(this.recorded) }
  }

  /** Emits the events of a row, except those that a deploy has removed. */
  emitAll({ cells }: StoredResult): Effect.Effect<void> {
    const recorded: Recorded = JSON.parse(JSON.parse(cells)[onceEvents] ?? "[]")
    return Effect.forEach(
      recorded.filter(([event]) => this.isStreamed(event)),
      ([event, payload]) => this.emit[event]!(codecsOf(this.graph).event(event).decode(payload)),
      { discard: true }
    )
  }

  private isStreamed(event: string): boolean {
    return this.graph.events.some(({ isStreamed, name }) => isStreamed && name === event)
  }
}

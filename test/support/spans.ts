/** A tracer that keeps its spans. */
import { Option, Tracer } from "effect"

/** Records every span, in the order in which they start. */
export class Spans {
  readonly all: Array<Tracer.NativeSpan> = []
  readonly tracer: Tracer.Tracer = Tracer.make({
    span: (options) => {
      const span = new Tracer.NativeSpan(options)
      this.all.push(span)
      return span
    }
  })

  /** The names of the spans that have not ended. */
  get open(): ReadonlyArray<string> {
    return this.all.filter(({ status }) => status._tag === "Started").map(({ name }) => name)
  }

  /** Returns the names of all spans as an indented tree. */
  tree(parent?: Tracer.AnySpan, depth = 0): ReadonlyArray<string> {
    return this.all
      .filter((span) => Option.getOrUndefined(span.parent) === parent)
      .flatMap((span) => ["  ".repeat(depth) + span.name, ...this.tree(span, depth + 1)])
  }
}

/** Services of a list of Layers, in which each has the services of those before it. */
import type { Layer } from "effect"
import type { IsUnchecked } from "../types/Problem.ts"

/** With `Layer<never, unknown, unknown>`, the compiler would infer that an observer needs `unknown`. */
export type AnyLayers = ReadonlyArray<Layer.Any>

/** Services that a list of Layers provides. */
export type ProvidedBy<L extends AnyLayers> = IsUnchecked<L> extends true ? never : Layer.Success<L[number]>

/** Services that the Layers of a list need, and that no earlier Layer of the list provides. */
export type NeededBy<L extends AnyLayers> =
  IsUnchecked<L> extends true
    ? never
    : L extends readonly [infer First extends AnyLayers[number], ...infer Rest extends AnyLayers]
      ? Layer.Services<First> | Exclude<NeededBy<Rest>, Layer.Success<First>>
      : Exclude<Layer.Services<L[number]>, ProvidedBy<L>>

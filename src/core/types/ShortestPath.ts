/**
 * Finds a shortest path for an error message. This costs more than asking whether a path exists, so it only runs for a broken rule.
 */
import type { UnionToIntersection } from "type-fest"
import type { EdgeMap } from "./Walk.ts"

/** The nearest of `Goals` and a shortest path to it from one of `Sources`, as in `["C", "A → B → C"]`. Such a path must exist. */
export type ShortestPath<Edges extends EdgeMap, Sources extends string, Goals extends string> =
  Layers<Edges, Sources, Goals, never, []> extends [infer Goal extends string, ...infer Earlier]
    ? [goal: Goal, path: TraceBack<Edges, Goal, Earlier, Goal>]
    : never

/** A breadth-first search. The result is one of the nearest goals, followed by the places at each smaller distance from the sources. */
type Layers<
  Edges extends EdgeMap,
  Frontier extends string,
  Goals,
  Seen extends string,
  Earlier extends Array<string>
> = [Extract<Frontier, Goals>] extends [never]
  ? Layers<Edges, Exclude<Edges[Frontier], Seen | Frontier>, Goals, Seen | Frontier, [Frontier, ...Earlier]>
  : [AnyOne<Extract<Frontier, Goals>>, ...Earlier]

/** Picks a single predecessor from each layer, because keeping them all would produce exponentially many paths. */
type TraceBack<Edges extends EdgeMap, To, Earlier, Path extends string> = Earlier extends [
  infer Layer extends string,
  ...infer Rest
]
  ? AnyOne<Predecessors<Edges, Layer, To>> extends infer From extends string
    ? TraceBack<Edges, From, Rest, `${From} → ${Path}`>
    : never
  : Path

type Predecessors<Edges extends EdgeMap, From extends string, To> = From extends string
  ? To extends Edges[From]
    ? From
    : never
  : never

/** One member of a union. Which one depends on the compiler. */
type AnyOne<Names> =
  UnionToIntersection<Names extends string ? () => Names : never> extends () => infer Name ? Name : never

/**
 * Finds a shortest path through a definition, to show in the error message for a broken `.never` rule. This is slower
 * than checking whether a path exists, so it only runs once a rule is known to be broken.
 */
import type { UnionToIntersection } from "type-fest"
import type { EdgeMap } from "./Walk.ts"

/** The nearest of `Goals` and a shortest path to it from one of `Sources`, as in `["C", "A → B → C"]`. Such a path must exist. */
export type ShortestPath<Edges extends EdgeMap, Sources extends string, Goals extends string> =
  SearchLevels<Edges, Sources, Goals, never, []> extends [infer Goal extends string, ...infer Earlier]
    ? [goal: Goal, path: TraceBack<Edges, Goal, Earlier, Goal>]
    : never

/**
 * A breadth-first search. If the nearest goal is two edges away, the result is
 * `[goal, nodes at depth 1, starting nodes]`. `TraceBack` builds the path from these levels.
 */
type SearchLevels<
  Edges extends EdgeMap,
  Frontier extends string,
  Goals,
  Seen extends string,
  Earlier extends Array<string>
> = [Extract<Frontier, Goals>] extends [never]
  ? SearchLevels<Edges, Exclude<Edges[Frontier], Seen | Frontier>, Goals, Seen | Frontier, [Frontier, ...Earlier]>
  : [AnyMember<Extract<Frontier, Goals>>, ...Earlier]

/**
 * Builds the path backwards from the goal. It picks one predecessor per search level, because keeping them all would
 * produce exponentially many paths.
 */
type TraceBack<Edges extends EdgeMap, To, Earlier, Path extends string> = Earlier extends [
  infer Layer extends string,
  ...infer Rest
]
  ? AnyMember<Predecessors<Edges, Layer, To>> extends infer From extends string
    ? TraceBack<Edges, From, Rest, `${From} → ${Path}`>
    : never
  : Path

type Predecessors<Edges extends EdgeMap, From extends string, To> = From extends string
  ? To extends Edges[From]
    ? From
    : never
  : never

/** One member of a union. Which one depends on the compiler. */
type AnyMember<Names> =
  UnionToIntersection<Names extends string ? () => Names : never> extends () => infer Name ? Name : never

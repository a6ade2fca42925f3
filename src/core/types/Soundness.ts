/**
 * Checks of a definition. Every target is declared, and every place can be reached. An exit can be reached from every state. Runs of a
 * definition without exits never end, so each of its states needs a target.
 *
 * Every type here is written for its cost on definitions of hundreds of places. The edges are one mapped type for each direction, and the
 * walk indexes it directly. The compiler computes `keyof` of a mapped type with an `as` clause again at every use. It also distributes an
 * intersection over all names. Either would make the walk quadratic.
 */
import type { Reserved, ReservedName } from "./Name.ts"
import type { Place } from "./Place.ts"

/** A place without its payload, which may be a type parameter and says nothing about the shape of the definition. */
type Vertex = Pick<Place, "name" | "targets">

/**
 * Each place as `[from, to]`, where `to` are all its targets. Payloads are not included. TypeScript 7 visits the whole type of the
 * edges again at each step of the walk.
 */
type EdgesOf<P extends Vertex> = P extends Vertex ? [from: P["name"], to: P["targets"]] : never

/** The targets of each place, keyed by its name. */
type Forward<Edges extends [string, string]> = { [E in Edges as E[0]]: E[1] }

/** Sources of each place, by its name. If an `as` clause yields a key twice, the compiler makes a union of its values. */
type Backward<Edges extends [string, string], Names extends string> = {
  [E in Edges | [never, Names] as E[1]]: E[0]
}

/**
 * All names that can be reached from `Frontier`. Each step follows four edges, because the compiler allows 1,000 steps of tail recursion.
 */
type Reach<Edges extends Record<string, string>, Frontier extends string, Seen extends string> = [Frontier] extends [
  never
]
  ? Seen
  : Hops<Edges, Frontier> extends infer Next extends string
    ? Reach<Edges, Exclude<Edges[Next], Seen | Next>, Seen | Next>
    : never

type Hops<Edges extends Record<string, string>, Frontier extends string> = Hop<Edges, Hop<Edges, Hop<Edges, Frontier>>>

type Hop<Edges extends Record<string, string>, From extends string> = From | Edges[From]

/** The messages for targets that are not among the names, or `never`. */
export type Undeclared<P extends Vertex, Names extends string> = P extends Vertex
  ? UndeclaredTarget<P["name"], Exclude<P["targets"], Names>>
  : never

type UndeclaredTarget<State extends string, Target extends string> = Target extends string
  ? {} extends { readonly [T in Target]: T }
    ? `${Subject<State>} has a target of type string: write a literal, such as 'Paid'`
    : `${Subject<State>} has the target '${Target}', which is not declared`
  : never

type Subject<State extends string> = State extends "*" ? "the fallback" : `state '${State}'`

type Unreachable<Name extends string> = Name extends string ? `'${Name}' cannot be reached from the start` : never

type Trap<Name extends string> = Name extends string ? `no exit can be reached from state '${Name}'` : never

/** The messages for states without targets in a definition without exits. */
type DeadEnd<P extends Vertex> = P extends Vertex
  ? [P["targets"]] extends [never]
    ? DeadEndAt<Exclude<P["name"], "*">>
    : never
  : never

type DeadEndAt<Name extends string> = Name extends string
  ? `state '${Name}' has no target, and no exit is declared`
  : never

/** Problems of a definition whose targets are all declared. Without exits, each state needs a target. */
type ShapeProblem<States extends string, Exits extends string, Places extends Vertex, Entries extends string> = [
  Exits
] extends [never]
  ? Unreachable<Exclude<States, Reach<Forward<EdgesOf<Places>>, Entries | "*", never>>> | DeadEnd<Places>
  :
      | Unreachable<Exclude<States | Exits, Reach<Forward<EdgesOf<Places>>, Entries | "*", never>>>
      | Trap<Exclude<States, Reach<Backward<EdgesOf<Places>, States | Exits | "*">, Exits, never>>>

/**
 * Messages for all problems of a definition whose runs start at `Entries`, or `never`.
 *
 * A name that is any `string` already has an error. So has an undeclared target in a record of places. Such definitions are not checked
 * further.
 */
export type SoundnessProblem<
  States extends string,
  Exits extends string,
  Places extends Vertex,
  InRecords extends Vertex,
  Entries extends string
> = string extends States | Exits
  ? never
  : [States] extends [never]
    ? "no state is declared: call .state before .start"
    : [Undeclared<Places | InRecords, States | Exits>] extends [never]
      ? ReservedName<(States | Exits) & Reserved> | ShapeProblem<States, Exits, Places | InRecords, Entries>
      : Undeclared<Places, States | Exits>

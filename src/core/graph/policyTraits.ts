/**
 * Says what each kind of policy does. Code that treats several kinds alike asks this table instead of listing their tags,
 * so a new policy does not compile until it has answered every question.
 */
import type { Policy } from "./HandlerSpec.ts"

interface PolicyTraits {
  /** The policy runs around the work, and sees its outcome. */
  readonly wraps: boolean
  /** It may run the work more than once. */
  readonly repeats: boolean
  /** It calls a handler whose result replaces a failure. */
  readonly catches: boolean
  /** It calls a signal or timer handler concurrently with the work. */
  readonly listens: boolean
  /** A checkpoint stores its progress under a name, so that a deploy may move it in the chain. */
  readonly isNamed: boolean
}

const policyTraits = {
  timeout: { wraps: true, repeats: false, catches: false, listens: false, isNamed: true },
  retry: { wraps: true, repeats: true, catches: false, listens: false, isNamed: true },
  guard: { wraps: true, repeats: true, catches: false, listens: false, isNamed: false },
  catch: { wraps: true, repeats: false, catches: true, listens: false, isNamed: false },
  catchTags: { wraps: true, repeats: false, catches: true, listens: false, isNamed: false },
  on: { wraps: false, repeats: false, catches: false, listens: true, isNamed: false },
  after: { wraps: false, repeats: false, catches: false, listens: true, isNamed: false },
  undo: { wraps: false, repeats: false, catches: false, listens: false, isNamed: false }
} as const

type Tag = Policy["_tag"]

const traitsByTag: Readonly<Record<Tag, PolicyTraits>> = policyTraits

/** The policies that have a trait. Code that reads their fields stops compiling if a new one has other fields. */
export type PolicyWith<Trait extends keyof PolicyTraits> = Extract<
  Policy,
  { readonly _tag: { [T in Tag]: (typeof policyTraits)[T][Trait] extends true ? T : never }[Tag] }
>

/** A stored handler may have a policy from a later release, which has no traits here. */
const tagHasTrait = (tag: Tag, trait: keyof PolicyTraits): boolean => traitsByTag[tag]?.[trait] === true

export const hasTrait = <Trait extends keyof PolicyTraits>(policy: Policy, trait: Trait): policy is PolicyWith<Trait> =>
  tagHasTrait(policy._tag, trait)

export const someHaveTrait = (policies: ReadonlyArray<Policy>, trait: keyof PolicyTraits): boolean =>
  policies.some((policy) => hasTrait(policy, trait))

/** Whether a policy has a handler of its own that can end the state. Also accepts the `kind` of a `GraphPolicy`. */
export const canChooseTransition = (tag: Tag | "compensate"): boolean =>
  tag !== "compensate" && (tagHasTrait(tag, "catches") || tagHasTrait(tag, "listens"))

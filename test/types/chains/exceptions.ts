/** The known causes of an error that a workflow's type lacks. The manual states each under "What types cannot see". */
import { Array } from "effect"
import { type Chain, isOneOf, type Link } from "./generate.ts"

const listens = isOneOf("on", "after")
const catches = isOneOf("catch", "catchTag", "catchTags", "orDie")

const linksOf = ({ inner, outer }: Chain) => [...inner, ...outer]

/** The policies after the one that failed with `tag`, if that is an `.on`, an `.after`, or a catch or retry of their errors. */
const afterListener = (chain: Chain, tag: string): ReadonlyArray<Link> => {
  const links = Array.dropWhile(linksOf(chain), (link) => !listens(link))
  return Array.dropWhile(
    links,
    (link) => link.tag !== tag || !(listens(link) || catches(link) || isOneOf("whileEffect", "schedule")(link))
  ).slice(1)
}

/** Whether this is the work's error, which a retry can stop at although its type predicate excludes it. */
const escapes = (policy: Link["policy"]) => (chain: Chain, tag: string) =>
  tag === "Work" && linksOf(chain).some(isOneOf(policy))

export const exceptions: Record<string, (chain: Chain, tag: string) => boolean> = {
  "a guard does not map the errors of `.on` or `.after`": (chain, tag) =>
    afterListener(chain, tag).some(isOneOf("mapError")),
  "Effect's retry ignores `while` beside a type predicate in `until`": escapes("whileAndUntil"),
  "Effect's retry ignores an optional `times` beside a type predicate": escapes("maybeTimes"),
  "a policy removes a child's `CompensationFailed`, which a rollback can still cause": (chain, tag) =>
    tag === "CompensationFailed" &&
    chain.kind.startsWith("call") &&
    linksOf(chain).some(isOneOf("catch", "orDie", "mapError", "endless", "whileIs", "untilIs"))
}

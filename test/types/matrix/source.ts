/** The pieces of source code from which each way of writing assembles a function. */
import type { Behaviour } from "./mistakes.ts"
import type { Position } from "./positions.ts"

export type Source = ReturnType<typeof sourceOf>

export const sourceOf = (position: Position, behaviour: Behaviour) => {
  const { context = "T.Context<D, $N>", data = "payload", isPlain, returns, valueType } = position
  const { error, reads, service, state, targets, transition, work } = behaviour
  const gives = valueType ?? behaviour.gives
  const field = reads === "cents" ? (position.field ?? reads) : reads
  const number = `c.${data}.${field}`
  const value = {
    number,
    string: `${number}.toFixed()`,
    boolean: `${number} > 0`,
    Date: `new Date(${number})`,
    "T.SharedRateOptions": `({ limits: { calls: { limit: ${number}, window: 1 } } })`
  }[gives]
  const result =
    returns === undefined
      ? (transition ?? `c.to.Done(${value})`)
      : returns === "stay"
        ? `(void ${value}, c.stay())`
        : value
  const returnsWork = returns === "work" && gives === "number"
  const transitions = targets.map((target) => `T.Transition<D, "${target}">`).join(" | ")
  const resultType = returnsWork
    ? "T.Guarded"
    : returns === undefined
      ? transitions
      : returns === "stay"
        ? "T.Stay"
        : gives

  const bodyWith = (effect: string) =>
    isPlain
      ? result
      : returnsWork
        ? `Effect.andThen(Effect.as(${effect}, ${value}), work)`
        : `Effect.as(${effect}, ${result})`
  const annotated = (type: string) => `(${returns === "work" ? "work: Effect.Effect<T.Guarded>, " : ""}c: ${type})`
  const wholeContext = annotated(context.replace("$N", `"${state}"`))
  const usedData = field === undefined ? "" : `${data}: { ${field}: number };`
  const usedTargets = targets
    .filter((target) => result.includes(`to.${target}`))
    .map((target) => `${target}: (payload: ${gives}) => T.Transition<D, "${target}">`)

  return {
    ...behaviour,
    result,
    returnType: isPlain ? resultType : `Effect.Effect<${resultType}, ${error}, ${service}>`,
    body: bodyWith(work),
    bodyWith,
    generatorBody: `{ yield* ${work}; ${returnsWork ? `void ${value}; return yield* work` : `return ${result}`} }`,
    /** The parameter list, without annotations and with each kind of annotation. */
    parameters: position.needsAnnotation ? wholeContext : returns === "work" ? "(work, c)" : "(c)",
    wholeContext,
    ownType: annotated(
      `{ ${usedData} ${returns === undefined ? `to: { ${usedTargets.join("; ")} }` : returns === "stay" ? "stay: () => T.Stay" : ""} }`
    ),
    narrowedContext: annotated(`${context.replace("$N", '"Pay"')} & { ${usedData} }`)
  }
}

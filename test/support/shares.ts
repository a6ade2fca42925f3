/**
 * A `.shared` test file is run by both `npm test` and `npm run test:system`, and each command runs a different subset
 * of its cases. Plain `vitest` runs all of them.
 */
import { describe, it } from "@effect/vitest"
import { nothing } from "./long.ts"

export const hasLocal: boolean = process.env.SLUICE_TESTS !== "system"
export const hasSystem: boolean = process.env.SLUICE_TESTS !== "local"

const declaring = (has: boolean) => (has ? { describe, it } : { describe: nothing, it: nothing })

/** `describe` and `it` for the cases of `npm test`. */
export const local = declaring(hasLocal)

/** `describe` and `it` for the cases of `npm run test:system`. */
export const system = declaring(hasSystem)

/**
 * Makes a function that returns the cases for the current command. `npm test` gets the first of every `count` cases
 * unless it needs an external program, and `npm run test:system` gets the rest.
 */
export const shareOneIn =
  (count: number) =>
  <A>(cases: ReadonlyArray<A>, needsProgram?: (one: A) => boolean): Array<A> =>
    cases.filter((one, index) => (index % count === 0 && !needsProgram?.(one) ? hasLocal : hasSystem))

export const shareOf = shareOneIn(5)

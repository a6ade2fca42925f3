/** `npm test` has one case of each slow kind, and `npm run test:long` has all of them. */

export const isLong: boolean = process.env.SLUICE_LONG === "true"

/** All cases in the long tests, and otherwise the first. */
export const firstUnlessLong = <A>(cases: ReadonlyArray<A>): ReadonlyArray<A> => (isLong ? cases : cases.slice(0, 1))

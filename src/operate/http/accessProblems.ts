/** Validates `authorize` and `hosts` at start-up. It is separate from `access.ts`, which loads Effect's HTTP modules. */
import { Predicate } from "effect"

export const accessProblems = (
  { authorize, hosts }: { readonly authorize?: unknown; readonly hosts?: unknown },
  hasDashboard: boolean
): ReadonlyArray<string> => [
  ...(hasDashboard && authorize === undefined
    ? [
        "a dashboard needs `authorize`, because its users can read and change every run: pass a function that checks the request's login, or `() => true` if a login is in front of it"
      ]
    : []),
  ...(authorize === undefined || Predicate.isFunction(authorize)
    ? []
    : ["`authorize` must be a function that takes the request, and returns true or false"]),
  ...(hosts === undefined || (Array.isArray(hosts) && hosts.every(isHost))
    ? []
    : ['`hosts` must be an array of hosts without a scheme or path, such as ["localhost:3000"]'])
]

const isHost = (host: unknown): boolean => Predicate.isString(host) && /^[^/]+$/.test(host)

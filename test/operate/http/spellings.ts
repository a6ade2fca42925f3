/** Helpers for checking that a path is served under one spelling only. */
import { request } from "node:http"
import { text } from "node:stream/consumers"

/** Returns the spellings that a lenient router or a URL parser treats like `path`. Segments in `ids` stand for parameters, so they stay. */
export const otherSpellings = (path: string, ids: ReadonlyArray<string>): ReadonlyArray<string> => {
  const segments = path.split("/").slice(1)
  const variants = segments.flatMap((segment, index) => {
    const escaped = `%${segment.charCodeAt(0).toString(16)}${segment.slice(1)}`
    const respelled = ids.includes(segment) ? [] : [segment.toUpperCase(), segment.toLowerCase(), escaped]
    const detours = [`./${segment}`, `x/../${segment}`, `x/%2e%2E/${segment}`, `x\\..\\${segment}`]
    return [`/${segment}`, `${segment};x`, ...detours, ...respelled].map(
      (variant) => `/${segments.with(index, variant).join("/")}`
    )
  })
  return [...variants, `${path}/`, path.replace(/(?<=.)\//, "\\")].filter((variant) => variant !== path)
}

/** Unlike `fetch`, sends the path exactly as it is given. */
export const sendRaw = (port: number, method: string, path: string, headers: Record<string, string> = {}) =>
  new Promise<{ readonly status: number; readonly body: string }>((resolve, reject) => {
    request({ host: "127.0.0.1", port, method, path, headers, agent: false }, async (response) =>
      resolve({ status: response.statusCode!, body: await text(response) })
    )
      .once("error", reject)
      .end()
  })

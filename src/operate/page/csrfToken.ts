/**
 * Token that proves that a form comes from this page. It is both in a cookie and in a hidden field, and another site cannot make them
 * equal.
 *
 * Over HTTPS, browsers say which site has sent a request. Over plain HTTP, they send only its origin. The page compares the origin with
 * its host, but a proxy may have changed the host.
 */
import { type HttpServerRequest, HttpServerResponse } from "effect/http"
import { type Html, html } from "./html.ts"
import type { Site } from "./Site.ts"

const name = "sluice-form"

/** Returns the token of a browser, or a new one if it has none. Returns `undefined` if the browser says which site has sent a request. */
export const tokenOf = ({ cookies, headers }: HttpServerRequest.HttpServerRequest): string | undefined => {
  if (headers["sec-fetch-site"] !== undefined) return undefined
  const { [name]: token = "" } = cookies
  return /^[\w-]{36}$/.test(token) ? token : crypto.randomUUID()
}

/** Returns whether a form has the token of the browser that has sent it. */
export const hasToken = ({ token }: Site, form: URLSearchParams): boolean =>
  token !== undefined && form.get(name) === token

/** Adds the token to all forms of a page. The text of a run cannot look like a form, because its markup is escaped. */
export const withToken = ({ token }: Site, { markup }: Html): string => {
  const form = `<form method="post">`
  return token === undefined
    ? markup
    : markup.replaceAll(form, `${form}${html`<input type="hidden" name="${name}" value="${token}">`.markup}`)
}

/** Sends the token to the browser, as a cookie. The cookie has no `Secure` attribute, because it is for plain HTTP. */
export const keepToken = (
  { path, token }: Site,
  response: HttpServerResponse.HttpServerResponse
): HttpServerResponse.HttpServerResponse =>
  token === undefined
    ? response
    : HttpServerResponse.setCookieUnsafe(response, name, token, { path, httpOnly: true, sameSite: "lax" })

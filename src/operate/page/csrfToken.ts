/**
 * Protects forms with a double-submit CSRF token: a cookie and a hidden form field must hold the same value, which
 * another site cannot know.
 *
 * The token is only needed over plain HTTP, where browsers omit `Sec-Fetch-Site`. Comparing `Origin` with the host is
 * not enough there, because a proxy may rewrite the host.
 */
import { type HttpServerRequest, HttpServerResponse } from "effect/http"
import { type Html, html } from "./html.ts"
import type { Site } from "./Site.ts"

const tokenName = "sluice-form"

/**
 * Returns the browser's token, or a new one if it has none. Returns `undefined` if `Sec-Fetch-Site` makes a token
 * unnecessary.
 */
export const getOrCreateToken = ({ cookies, headers }: HttpServerRequest.HttpServerRequest): string | undefined => {
  if (headers["sec-fetch-site"] !== undefined) return undefined
  const { [tokenName]: token = "" } = cookies
  return /^[\w-]{36}$/.test(token) ? token : crypto.randomUUID()
}

export const hasValidToken = ({ token }: Site, form: URLSearchParams): boolean =>
  token !== undefined && form.get(tokenName) === token

/**
 * Adds the token to every form. String replacement is safe here, because run data is escaped and cannot look like a
 * form tag.
 */
export const addTokenToForms = ({ token }: Site, { markup }: Html): string => {
  const form = `<form method="post">`
  return token === undefined
    ? markup
    : markup.replaceAll(form, `${form}${html`<input type="hidden" name="${tokenName}" value="${token}">`.markup}`)
}

/** The cookie has no `Secure` attribute, because it is meant for plain HTTP. */
export const setTokenCookie = (
  { path, token }: Site,
  response: HttpServerResponse.HttpServerResponse
): HttpServerResponse.HttpServerResponse =>
  token === undefined
    ? response
    : HttpServerResponse.setCookieUnsafe(response, tokenName, token, { path, httpOnly: true, sameSite: "lax" })

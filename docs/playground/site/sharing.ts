/**
 * Carries a program in a URL's fragment, which browsers do not send to the server. Such a program runs only after the
 * reader has pressed Run.
 */

const prefix = "#code="

export const fragmentOf = (source: string): string => {
  const bytes = Array.from(new TextEncoder().encode(source), (byte) => String.fromCharCode(byte)).join("")
  // The length reveals a link that a chat or mail program has cut off.
  return `${prefix}${bytes.length}.${btoa(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")}`
}

/** Returns `undefined` if the fragment has no program, or a damaged one. */
export const sourceIn = (fragment: string): string | undefined => {
  if (!fragment.startsWith(prefix)) return undefined
  const [length, encoded = ""] = fragment.slice(prefix.length).split(".")
  try {
    const bytes = Uint8Array.from(atob(encoded.replaceAll("-", "+").replaceAll("_", "/")), (byte) => byte.charCodeAt(0))
    return String(bytes.length) === length ? new TextDecoder("utf-8", { fatal: true }).decode(bytes) : undefined
  } catch {
    return undefined
  }
}

/** Finds the secrets in an error, by their place in a text or by the name of their field. */

/** Text in place of a value that is not shown. */
export const hidden = "<redacted>"

const secret =
  "token|secret|passw(?:or)?d|passphrase|credential|authorization|cookie|signature|(?:api|access|private)[-_]?key"

/** Patterns of secrets. The first group of each is the text before the secret. */
const patterns: ReadonlyArray<RegExp> = [
  // The user info of a URL. A password may contain `/` and `@`.
  /(:\/\/)(?:[^\s"/:]*:(?!\d+\/)[^\s"]*|[^\s"/]+)(?=@)/g,
  // The query or the fragment of a URL, without the line and the column that follow in a stack.
  /([?#])[^\s"'<>?#=]+=[^\s"<>]*?(?=(?::\d+:\d+)?[)',.]*(?:[\s"<>]|$))/g,
  // The credentials of HTTP, but not "Basic authentication failed".
  /\b((?:[Bb]earer|Basic) +)(?![A-Z]?[a-z]+[.,:]?(?:\s|$))[\w.~+/=-]{6,}/g,
  /\b((?:authorization|cookie|x-api-key): *)[^\r\n"]+/gi,
  // `password=…` in a connection string, and `"password": "…"` in JSON.
  new RegExp(String.raw`((?:${secret})s?=)(?:"[^"]*"|'[^']*'|[^\s"'&;,]+)`, "gi"),
  new RegExp(String.raw`((?:${secret})s?["']?: *["'])(?:\\.|[^"'\\])+`, "gi")
]

/**
 * Each of the `patterns` needs one of these strings, so extend this when you add one. Most messages have none, and skipping the search
 * matters because every failed branch of a durable run passes through it.
 */
const mayHaveSecret = /[="']|:\/\/|bearer |basic |authorization:|cookie:|x-api-key:/i

/** Returns a text without its secrets, and with at most `limit` characters. */
export const withoutSecrets = (text: string, limit: number): string => {
  // A secret at the limit is found only if the text continues behind it.
  const start = text.slice(0, limit + 1000)
  const clean = mayHaveSecret.test(start)
    ? patterns.reduce((text, pattern) => text.replace(pattern, `$1${hidden}`), start)
    : start
  return clean.length > limit || start.length < text.length ? `${clean.slice(0, limit - 1)}…` : clean
}

const secretName = new RegExp(
  `${secret}|bearer|jwt|(?:^| )(?:auth|pass|pwd|pin|otp|cv[cv]|session)(?: |$)|(?<!idempotency) key$`
)

/** Last words of the names of fields that have a request, a response, or a part of one. */
const contentName =
  /(?:^| )(?:request|response|headers?|body|data|payload|content|raw|params|query|sql|cmd|(?<!status )text)$/

/** Whether the name of a field says that its text is a secret, or a part of a request or of a response. */
export const isHiddenName = (name: string): boolean => {
  const words = name
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .replace(/[-_]/g, " ")
    .toLowerCase()
  return secretName.test(words) || contentName.test(words)
}

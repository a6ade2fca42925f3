/**
 * Redacts secrets from errors before they are stored or logged. Secrets are recognized by patterns in a string, or by
 * their field name.
 */

export const redactedPlaceholder = "<redacted>"

const secretKeywords =
  "token|secret|passw(?:or)?d|passphrase|credential|authorization|cookie|signature|(?:api|access|private)[-_]?key"

/** In each pattern, the first group captures the text before the secret. That text is not redacted. */
const secretPatterns: ReadonlyArray<RegExp> = [
  // The user info of a URL. A password may contain `/` and `@`.
  /(:\/\/)(?:[^\s"/:]*:(?!\d+\/)[^\s"]*|[^\s"/]+)(?=@)/g,
  // A URL's query or fragment, excluding the `:line:column` that follows it in a stack trace.
  /([?#])[^\s"'<>?#=]+=[^\s"<>]*?(?=(?::\d+:\d+)?[)',.]*(?:[\s"<>]|$))/g,
  // HTTP `Bearer` and `Basic` credentials, but not prose such as "Basic authentication failed".
  /\b((?:[Bb]earer|Basic) +)(?![A-Z]?[a-z]+[.,:]?(?:\s|$))[\w.~+/=-]{6,}/g,
  /\b((?:authorization|cookie|x-api-key): *)[^\r\n"]+/gi,
  // `password=…` in a connection string, and `"password": "…"` in JSON.
  new RegExp(String.raw`((?:${secretKeywords})s?=)(?:"[^"]*"|'[^']*'|[^\s"'&;,]+)`, "gi"),
  new RegExp(String.raw`((?:${secretKeywords})s?["']?: *["'])(?:\\.|[^"'\\])+`, "gi")
]

/**
 * A quick check that lets most messages skip `secretPatterns`. Speed matters, because we redact the error of every
 * failed durable branch. When you add a pattern, make sure that this check matches everything the pattern does.
 */
const mayHaveSecret = /[="']|:\/\/|bearer |basic |authorization:|cookie:|x-api-key:/i

/** Redacts secrets and truncates the result to `maxChars`. */
export const redactSecrets = (text: string, maxChars: number): string => {
  // Redact before truncating, and look 1000 characters past `maxChars`, because a secret that is cut in half might no
  // longer match its pattern.
  const prefix = text.slice(0, maxChars + 1000)
  const redacted = mayHaveSecret.test(prefix)
    ? secretPatterns.reduce((text, pattern) => text.replace(pattern, `$1${redactedPlaceholder}`), prefix)
    : prefix
  return redacted.length > maxChars || prefix.length < text.length ? `${redacted.slice(0, maxChars - 1)}…` : redacted
}

const secretName = new RegExp(
  `${secretKeywords}|bearer|jwt|(?:^| )(?:auth|pass|pwd|pin|otp|cv[cv]|session)(?: |$)|(?<!idempotency) key$`
)

/** Matches field names such as `responseBody`, whose last word suggests that they hold request or response content. */
const contentName =
  /(?:^| )(?:request|response|headers?|body|data|payload|content|raw|params|query|sql|cmd|(?<!status )text)$/

export const isSensitiveFieldName = (name: string): boolean => {
  const words = name
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .replace(/[-_]/g, " ")
    .toLowerCase()
  return secretName.test(words) || contentName.test(words)
}

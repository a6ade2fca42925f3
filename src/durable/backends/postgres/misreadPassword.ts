/**
 * A URL may be valid although its password is not encoded. `postgres://shop:a@b/c@db/orders` names the host `b` and the
 * database `c@db/orders`, so an error that quotes those would reveal the password. We cannot reject such a URL, because
 * the name of a database may contain an `@`.
 */
import { unescape as percentDecode } from "node:querystring"
import { RegExp as Pattern } from "effect"

const parametersWithAt = /[?&](user|(ssl)?password|host|dbname|application_name|options|ssl(cert|key|rootcert))=[^&]*/g

export const mayMisreadPassword = ({ hash, pathname, search }: URL): boolean =>
  (pathname + search.replace(parametersWithAt, "") + hash).includes("@")

export const hideMisreadPassword = (url: URL, message: string): string => {
  const address = [url.hostname, percentDecode(url.hostname), url.port]
    .filter((part) => part !== "")
    .map(Pattern.escape)
  // The server puts the name of the database in quotes, and may have shortened it.
  const secrets = new RegExp(['["«»].*["«»]', ...address.map((part) => `(?<!\\w)${part}(?!\\w)`)].join("|"), "gi")
  return `${message.replace(secrets, "***")}. The URL has an @ after its host. If its password has an unencoded /, ? or #, write %2F, %3F or %23`
}

/**
 * Decides whether a connection to PostgreSQL uses TLS, and which certificates it trusts. The password goes to whoever
 * answers, so a server on another machine must first prove who it is, unless the user has chosen a weaker mode. There is
 * no second attempt with other settings, because an impostor could provoke one.
 */
import { readFileSync } from "node:fs"
import { isIPv4 } from "node:net"
import { unescape as percentDecode } from "node:querystring"
import { type ConnectionOptions, createSecureContext } from "node:tls"
import type { PgClientConfig } from "@effect/sql-pg/PgClient"
import { Function, Predicate, Record, Result } from "effect"

const modes = ["verify-full", "require", "verify-ca", "no-verify", "disable"]

/** Translates the `ssl` parameter of other drivers. */
const sslFlagModes: Readonly<Record<string, string>> = { true: "require", 1: "require", false: "disable", 0: "disable" }

type FileParameter = "sslrootcert" | "sslcert" | "sslkey" | "sslcrl"

export interface TlsSettings {
  readonly host: string
  readonly mode: string
  readonly files: Readonly<Record<FileParameter, string | undefined>>
  /** Options for Node that take precedence over the mode and the files. */
  readonly overrides: ConnectionOptions
}

/** The driver's `ssl` option, where `false` means no TLS. */
export type TlsOptions = false | ConnectionOptions

/** Returns the host that the driver connects to, which may be the directory of a Unix socket. */
const hostOf = ({ hostname, searchParams }: URL): string =>
  (searchParams.getAll("host").at(-1) ?? percentDecode(hostname).replace(/^\[(.*)\]$/, "$1")) || "localhost"

const isLoopback = (host: string): boolean =>
  host.toLowerCase() === "localhost" || host === "::1" || (isIPv4(host) && host.startsWith("127."))

/** Takes the mode from the `ssl` option, or else the URL, or else `PGSSLMODE`. Fails with a message if it is invalid. */
export const chooseTls = (url: URL, ssl: PgClientConfig["ssl"]): Result.Result<TlsSettings, string> => {
  const parameters: Partial<Record<string, string>> = Object.fromEntries(url.searchParams)
  const env = ssl === undefined ? process.env : {}
  const host = hostOf(url)

  const optionMode = ssl === undefined ? undefined : ssl ? "verify-full" : "disable"
  // PostgreSQL offers no TLS on a Unix socket, so psql also ignores the mode there.
  const socketMode = host.startsWith("/") ? "disable" : undefined
  const urlMode = parameters.sslmode ?? (parameters.ssl ? (sslFlagModes[parameters.ssl] ?? parameters.ssl) : undefined)
  const namesCertificate = Boolean(parameters.sslrootcert || parameters.sslkey)
  const defaultMode = isLoopback(host) && !namesCertificate ? "disable" : "verify-full"
  const mode = optionMode ?? socketMode ?? urlMode ?? (env.PGSSLMODE || defaultMode)
  if (!modes.includes(mode))
    return Result.fail(
      `${urlMode === undefined ? "`PGSSLMODE` is" : "The URL has the `sslmode`"} '${mode}', which Sluice does not accept. Write \`verify-full\` to check the server, or \`disable\` for a server without TLS. The other modes are \`require\`, \`verify-ca\` and \`no-verify\``
    )

  const explicitOptions: ConnectionOptions = Predicate.isObject(ssl) ? Record.filter(ssl, Predicate.isNotUndefined) : {}
  const pathOf = (name: FileParameter) => (parameters[name] ?? env[`PG${name.toUpperCase()}`]) || undefined
  const files = {
    sslrootcert: explicitOptions.ca || pathOf("sslrootcert") === "system" ? undefined : pathOf("sslrootcert"),
    // Without a key, `sslcert` is meant for Prisma, which gives that parameter another meaning.
    sslcert: explicitOptions.cert || !(explicitOptions.key || pathOf("sslkey")) ? undefined : pathOf("sslcert"),
    sslkey: explicitOptions.key ? undefined : pathOf("sslkey"),
    sslcrl: explicitOptions.crl ? undefined : pathOf("sslcrl")
  }
  const overrides: ConnectionOptions = {
    passphrase: parameters.sslpassword,
    ...(parameters.ssl_min_protocol_version?.toLowerCase() === "tlsv1.3" && { minVersion: "TLSv1.3" }),
    ...explicitOptions
  }
  return Result.succeed({ host, mode, files, overrides })
}

/** Reads the certificate files. Fails with a message if one of them, or an option, is invalid. */
export const readTlsOptions = ({ files, mode, overrides }: TlsSettings): Result.Result<TlsOptions, string> =>
  Result.gen(function* () {
    if (mode === "disable") return false
    const ca = yield* readFile("sslrootcert", files.sslrootcert)
    // Node ignores what it cannot parse, and trusts its default authorities if the file is empty.
    if (ca !== undefined && !/-----BEGIN [A-Z0-9 ]*CERTIFICATE-----/.test(ca))
      return yield* Result.fail(
        `${describeFile("sslrootcert", files.sslrootcert)} has no certificate in the PEM format, which begins with -----BEGIN CERTIFICATE-----`
      )
    const options: ConnectionOptions = {
      ca,
      cert: yield* readFile("sslcert", files.sslcert),
      key: yield* readFile("sslkey", files.sslkey),
      crl: splitRevocationLists(yield* readFile("sslcrl", files.sslcrl)),
      rejectUnauthorized: mode !== "no-verify",
      // A public authority gives anybody a certificate for their own domain, so only a private one may name any host.
      ...(mode === "verify-ca" && ca !== undefined && { checkServerIdentity: Function.constUndefined }),
      ...overrides
    }
    // With invalid options, the driver would throw inside a socket listener and crash the process.
    yield* Result.try({
      try: () => createSecureContext(options),
      catch: (error) => `A certificate, key or option for TLS is not valid (${error})`
    })
    return options
  })

/** A file has one list for each authority in the chain, but Node reads only the first list of each string. */
const splitRevocationLists = (pem: string | undefined): ConnectionOptions["crl"] =>
  pem?.match(/-{5}BEGIN X509 CRL-{5}[^-]+-{5}END X509 CRL-{5}/g) ?? pem

const readFile = (parameter: FileParameter, path: string | undefined): Result.Result<string | undefined, string> =>
  Result.try({
    try: () => (path === undefined ? undefined : readFileSync(path, "utf8")),
    catch: (error) =>
      `${describeFile(parameter, path)} cannot be read (${Predicate.hasProperty(error, "code") ? error.code : "no code"}): give its absolute path`
  })

/** Leaves out a path that could be a private key, because people also pass a file's content in place of its path. */
const describeFile = (parameter: FileParameter, path = ""): string =>
  `The file ${parameter === "sslkey" || path.includes("-----") ? "" : `'${path}' `}in \`${parameter}\` or \`PG${parameter.toUpperCase()}\``

/**
 * Adds the host and the remedy to an error of a connection, if TLS has caused it. The errors are matched by their
 * messages, because poolers and hosting providers give them no code of their own.
 */
export const explainTlsError = ({ files, host, mode }: TlsSettings, reason: string): string => {
  const server = `the PostgreSQL server '${host}'`
  if (reason.includes("does not support TLS"))
    return `The PostgreSQL server '${host}' does not support TLS, so the password was not sent. If you trust the network that leads to it, write \`sslmode=disable\` in the URL, and pass no \`ssl\` option`
  if (/self.signed certificate|unable to (verify the first|get (local )?issuer) certificate/.test(reason)) {
    const triedFile = files.sslrootcert
      ? ` ${describeFile("sslrootcert", files.sslrootcert)} has another authority.`
      : ""
    return `The certificate of ${server} is not trusted (${reason}).${triedFile} Name the file of the server's certificate authority by \`sslrootcert\` in the URL. To encrypt without this check, write \`sslmode=no-verify\`, or set \`PGSSLMODE=no-verify\` if the URL has no \`sslmode\``
  }
  if (reason.includes("does not match certificate"))
    return `The certificate of ${server} names another host (${reason}). Use the host that the certificate names, or \`sslmode=verify-ca\` with \`sslrootcert\``
  if (reason.includes("valid client certificate"))
    return `${reason}. Set \`sslcert\` and \`sslkey\` in the URL to the files of your certificate for ${server}`
  if (mode === "disable")
    return /no encryption|SSL off|(SSL|TLS).* required|insecure/.test(reason)
      ? `${reason}. If ${server} requires TLS, write \`sslmode=verify-full\` in the URL`
      : reason
  return /certificate/.test(reason) ? `The certificate of ${server} is not trusted (${reason})` : reason
}

/** Connects by a URL as hosts hand it out. The client reads the address and the role from it, and this module reads what concerns TLS. */
import { readFileSync } from "node:fs"
import { type ConnectionOptions, createSecureContext } from "node:tls"
import type { PgClientConfig } from "@effect/sql-pg/PgClient"
import { Effect, Exit, Function, Logger, Predicate, Record, Redacted, Scope } from "effect"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { tlsParameters, type UrlParameters } from "./tlsParameters.ts"

type Tls = false | ConnectionOptions

/** Returns `undefined` for a text that is no URL. The host may be missing, as in `postgres://shop@/shop?host=/run/postgresql`. */
export const parseUrl = (text: string): URL | undefined => {
  const withHost = text.replace(/^(\w+:\/\/[^/?]*@)\//, "$1localhost/")
  return URL.canParse(withHost) ? new URL(withHost) : undefined
}

/** Calls `connect` with the settings of a URL. If the URL leaves TLS to the server, and that refuses the first way, calls it with the other. */
export const connectBy = <A>(
  text: string,
  ssl: PgClientConfig["ssl"],
  connect: (config: PgClientConfig) => Effect.Effect<A, JournalUnavailable, Scope.Scope>
): Effect.Effect<A, JournalUnavailable, Scope.Scope> =>
  Effect.gen(function* () {
    const url = parseUrl(text)
    if (url === undefined)
      return yield* refuse("The URL is not valid. It takes one host, and its password needs `encodeURIComponent`")
    const [parameters, withFiles] = yield* Effect.catch(
      Effect.fromResult(tlsParameters(url, ssl !== undefined)),
      refuse
    )
    const [first, second] = yield* waysOf(parameters, ssl)
    // The client does not know all modes.
    url.searchParams.delete("sslmode")
    const keepAlive = Number(parameters.keepalives_idle) * 1000 || undefined
    const attempt = (ssl: Tls) =>
      releasedOnError(connect({ url: Redacted.make(url.href), ssl, keepAlive })).pipe(
        Effect.tap(() => warnIfUnchecked(url, ssl)),
        // A login that fails has sent its password, too.
        Effect.tapError(({ reason }) => (beforeTls.test(reason) ? Effect.void : warnIfUnchecked(url, ssl)))
      )
    return yield* Effect.catch(attempt(first), (error) =>
      second !== undefined && (first ? refusesTls : wantsTls).test(error.reason)
        ? Effect.mapError(attempt(second), (next) => (refusesTls.test(next.reason) ? error : next))
        : Effect.fail(error)
    ).pipe(
      Effect.catch((error) =>
        withFiles !== undefined && concernsTls(error.reason)
          ? Effect.flatMap(waysOf(withFiles, ssl), ([tls]) => attempt(tls))
          : Effect.fail(error)
      ),
      Effect.mapError(withRemedy)
    )
  })

// Poolers and hosts have their own words and codes for these.
const refusesTls = /does not support TLS|pg_hba/
const wantsTls = /pg_hba|ssl|tls|encrypt|insecure/i
const beforeTls = /does not support TLS|ECONNREFUSED|ENOTFOUND/

/** Whether a connection has failed for a reason that another way, or a renewed certificate, may remove. */
export const concernsTls = (reason: string): boolean => wantsTls.test(reason) || /certificate/.test(reason)

/** Servers that have had their warning. Each call of `work` connects again. */
const unchecked = new Set<string>()

const warnIfUnchecked = ({ host }: URL, tls: Tls): Effect.Effect<void> => {
  if (tls === false || tls.rejectUnauthorized !== false || unchecked.has(host)) return Effect.void
  unchecked.add(host)
  const warning = `The certificate of the PostgreSQL server '${host}' is not checked, so another server could take its place. Write \`sslmode=verify-full\` in the URL, with \`sslrootcert\` if the host has its own authority`
  // The output of the CLI may be JSON.
  return Effect.provideService(Effect.logWarning(warning), Logger.LogToStderr, true)
}

/** Returns the ways to connect, in their order. */
const waysOf = Effect.fnUntraced(function* (
  parameters: UrlParameters,
  option: PgClientConfig["ssl"]
): Effect.fn.Return<readonly [Tls, Tls?], JournalUnavailable> {
  const { sslcert, sslcrl, sslkey, sslmode, sslpassword, sslrootcert, uselibpqcompat } = parameters
  const mode = sslmode ?? "allow"
  if (option === false || (mode === "disable" && !option)) return [false]
  const own: ConnectionOptions = Predicate.isObject(option) ? Record.filter(option, Predicate.isNotUndefined) : {}
  const given: ConnectionOptions = {
    ca: own.ca ?? (yield* read("sslrootcert", sslrootcert === "system" ? undefined : sslrootcert)),
    // Without a key, `sslcert` is a parameter of Prisma, with another meaning.
    cert: own.cert ?? (yield* read("sslcert", sslkey || own.key ? sslcert : undefined)),
    key: own.key ?? (yield* read("sslkey", sslkey)),
    crl: own.crl ?? (yield* read("sslcrl", sslcrl)),
    passphrase: sslpassword,
    ...(parameters.ssl_min_protocol_version?.toLowerCase() === "tlsv1.3" && { minVersion: "TLSv1.3" }),
    ...own
  }
  // The client would throw this error in a listener of its socket, which ends the process.
  if (option || given.ca || given.key || given.crl)
    yield* Effect.try({
      try: () => createSecureContext(given),
      catch: (error) =>
        new JournalUnavailable({ reason: `A certificate, key or option for TLS is not valid (${error})` })
    })
  const isOptional = !option && (mode === "allow" || mode === "prefer")
  const isAsInPsql = mode === "require" && uselibpqcompat === "true"
  const trustsAll = (mode === "no-verify" && !own.ca) || ((isOptional || isAsInPsql) && !given.ca && !sslrootcert)
  // A public authority gives a certificate to the owner of any name.
  const takesAnyName = (mode === "verify-ca" || isAsInPsql) && Boolean(given.ca)
  const tls: ConnectionOptions = {
    ...(trustsAll && { rejectUnauthorized: false }),
    ...(takesAnyName && { checkServerIdentity: Function.constUndefined }),
    ...given
  }
  if (!isOptional) return [tls]
  return sslmode ? [tls, false] : [false, tls]
})

const read = (parameter: string, path: string | undefined): Effect.Effect<string | undefined, JournalUnavailable> =>
  Effect.try({
    try: () => (path ? readFileSync(path, "utf8") : undefined),
    // The message of the error has the path, which may be a key itself by mistake.
    catch: (error) =>
      new JournalUnavailable({
        reason: `The file in \`${parameter}\` of the URL cannot be read (${Predicate.hasProperty(error, "code") ? error.code : "no code"}): give its absolute path, there or in \`PG${parameter.toUpperCase()}\``
      })
  })

const refuse = (reason: string): Effect.Effect<never, JournalUnavailable> =>
  Effect.fail(new JournalUnavailable({ reason }))

const remedies: ReadonlyArray<readonly [RegExp, string]> = [
  [
    /self.signed certificate|unable to (verify the first|get (local )?issuer) certificate/,
    "Name the file of the server's certificate authority by `sslrootcert` in the URL. `sslmode=no-verify` encrypts without this check"
  ],
  [/does not match certificate/, "Use the host that the certificate names, or `sslmode=verify-ca` with `sslrootcert`"],
  [/valid client certificate/, "Name its files by `sslcert` and `sslkey` in the URL"]
]

const withRemedy = (error: JournalUnavailable): JournalUnavailable => {
  const remedy = remedies.find(([symptom]) => symptom.test(error.reason))?.[1]
  return remedy === undefined ? error : new JournalUnavailable({ reason: `${error.reason}. ${remedy}` })
}

const releasedOnError = <A, E>(effect: Effect.Effect<A, E, Scope.Scope>): Effect.Effect<A, E, Scope.Scope> =>
  Effect.gen(function* () {
    const scope = yield* Scope.fork(yield* Effect.scope)
    return yield* Effect.onError(Scope.provide(effect, scope), (cause) => Scope.close(scope, Exit.failCause(cause)))
  })

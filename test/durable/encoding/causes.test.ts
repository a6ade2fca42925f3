/**
 * Tests how failures are stored in the journal: useful details are kept, secrets are removed, and the size is bounded.
 */
import { inspect } from "node:util"
import { Cause, Data, DateTime, Duration, Option, Redacted, Schema } from "effect"
import * as sluice from "sluice"
import { AllBranchesFailed, CompensationFailed, PollExhausted, QuorumNotReached, Rejected } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Durable from "sluice/durable"
import * as Scheduler from "sluice/scheduler"
import { describe, expect, it } from "vitest"
import { redactSecrets } from "../../../src/core/base/secrets.ts"
import { causeCodec } from "../../../src/durable/encoding/causeCodec.ts"
import { failureDetails } from "../../../src/durable/encoding/failureDetails.ts"

const secret = "s3cr3t-4711"
const request = { url: "/pay", headers: { authorization: `Bearer ${secret}` }, data: `card=${secret}` }

function callPartner(): Error {
  const cause = Object.assign(new Error(`connect ECONNREFUSED https://shop:${secret}@bank.test/pay`), {
    code: "ECONNREFUSED"
  })
  const error = new Error(`POST https://bank.test/pay?key=${secret} failed`, { cause })
  const fields = { status: 401, config: request, apiKey: secret, responseBody: secret, url: `/pay?sig=${secret}` }
  return Object.assign(error, fields, { toJSON: () => fields })
}

class Declared extends Schema.TaggedError<Declared>()("Declared", {
  message: Schema.String,
  lines: Schema.Array(Schema.String),
  cause: Schema.optionalKey(Schema.Defect()),
  first: Schema.optionalKey(Schema.Option(Schema.ErrorInstance())),
  others: Schema.optionalKey(Schema.Array(Schema.Struct({ why: Schema.Defect() }))),
  error: Schema.optionalKey(Schema.Unknown)
}) {}
class Undeclared extends Data.TaggedError("Undeclared")<{ readonly cause: unknown }> {}

const codec = causeCodec(Schema.Union([Declared, Rejected, PollExhausted]))
const stored = (error: unknown): string => codec.encode(Cause.fail(error))
const readBack = (error: unknown): unknown => Cause.squash(codec.decode(stored(error)))
const notUndone = (error: unknown, payloads: ReadonlyArray<unknown> = [1]) =>
  new CompensationFailed({
    ...{ workflow: "Order", runId: "o-1", cause: Cause.fail(error), untried: [] },
    failures: payloads.map((payload) => ({ workflow: "Order", state: "Charge", payload, cause: Cause.die(error) }))
  })
const declared = (fields: object) => new Declared({ message: "no", lines: [], ...fields })

const carriers: Record<string, (error: unknown) => unknown> = {
  itself: (error) => error,
  Rejected: (cause) => new Rejected({ cause }),
  "an undeclared error": (cause) => new Undeclared({ cause }),
  "an arbitrary field of another error": (detail) =>
    Object.assign(new Error("no connection"), { [detail instanceof Error ? "detail" : "error"]: detail }),
  AggregateError: (error) => new AggregateError([error]),
  PollExhausted: (failure) => new PollExhausted({ state: "Poll", asked: 1, failure }),
  AllBranchesFailed: (error) => new AllBranchesFailed({ state: "Ask", failures: [{ branch: "a", error }] }),
  QuorumNotReached: (error) =>
    new QuorumNotReached({
      state: "Ask",
      required: 2,
      successes: [{ value: { request } }],
      failures: [{ index: 0, error }]
    }),
  CompensationFailed: (error) => notUndone(error),
  "the CompensationFailed of a child": (error) => notUndone(notUndone(new Rejected({ cause: error }))),
  "Schema.Defect": (cause) => declared({ cause }),
  "Schema.Defect in a list": (why) => declared({ others: [{ why }] }),
  "Schema.Unknown": (error) => declared({ error })
}

// An error is undeclared if it is not in the workflow's failure schema.
describe.each(Object.entries(carriers))(
  "storing errors that no schema describes (error wrapped in: %s)",
  (carrier, carry) => {
    it("an HTTP error is stored with its stack and cause, but without credentials", () => {
      const text = stored(carry(callPartner()))
      expect(text).not.toContain(secret)
      const shown = failureDetails({ status: "failed", reason: text })
      for (const part of ["at callPartner", "status: 401", "ECONNREFUSED"]) expect(shown).toContain(part)
    })

    it("secrets are removed from an error that is a plain object", () => {
      // `Schema.Unknown` treats plain JSON as declared data, so add a function to make the value more than JSON.
      const text = stored(carry({ request, status: 401, ...(carrier === "Schema.Unknown" && { retry: () => {} }) }))
      expect(text).toContain('"status":401')
      expect(text).not.toContain(secret)
    })

    it("a huge error is shortened to fewer than 40,000 characters when it is stored", () => {
      const long = "é".repeat(100_000)
      const errors = Array.from({ length: 100 }, () => new Error(long))
      const text = stored(carry(Object.assign(new AggregateError(errors, long), { long, bytes: new Uint8Array(1e6) })))
      expect(text.length).toBeLessThan(40_000)
    })
  }
)

it("a stored error is read back as a plain `Error` if the workflow's failure schema does not declare its class", () => {
  const original = new AggregateError([callPartner()], "two\n    at lines")
  const read = readBack(original) as AggregateError
  expect(read).toBeInstanceOf(Error)
  expect(read.stack).toMatch(/^AggregateError: two\n {4}at lines\n {4}at .*causes\.test\.ts/)
  expect(read.errors[0]).toMatchObject({ status: 401, apiKey: "<redacted>", cause: { code: "ECONNREFUSED" } })
  expect(read.errors[0].cause).toBeInstanceOf(Error)
  expect(JSON.parse(stored(read))).toEqual(JSON.parse(stored(original)))
})

// The error is not in the workflow's failure schema. It is stored and read back, and then that result is too.
it("an unexpected error keeps the values of its duration and date fields when it is stored", () => {
  const late = Object.assign(new Error("late"), {
    after: Duration.millis(5),
    at: DateTime.makeUnsafe(0),
    on: new Date(0)
  })
  const time = "1970-01-01T00:00:00.000Z"
  expect(readBack(readBack(late))).toMatchObject({ after: { millis: 5 }, at: time, on: time })
})

it("an error can be stored even if it is circular, has a field that throws, or defines `toJSON`", () => {
  const circle = new Error("circle")
  circle.cause = circle
  expect(readBack(circle)).toMatchObject({ message: "circle" })
  const { proxy, revoke } = Proxy.revocable({}, {})
  revoke()
  expect(readBack(new Error("outer", { cause: proxy }))).toMatchObject({ message: "outer" })
  const hiding = Object.assign(new Error("x"), { a: secret, toJSON: () => ({ b: Redacted.make(secret), n: 1n }) })
  expect({ ...(readBack(hiding) as object) }).toEqual({ name: "Error", b: "<redacted>", n: "1n" })
  expect(readBack(new DOMException("late", "TimeoutError"))).toMatchObject({ name: "TimeoutError", code: 23 })
})

// The same holds for the list of failures in `AllBranchesFailed`.
it("storing an error does not truncate long strings or lists in the fields that its schema declares", () => {
  const error = callPartner()
  const read = readBack(
    declared({ message: error.message, lines: [`?a=${"b".repeat(5000)}`], first: Option.some(error) })
  )
  expect(read).toBeInstanceOf(Declared)
  expect((read as Declared).lines[0]).toHaveLength(5003)
  expect(inspect(read, { depth: 9 })).not.toContain(secret)
  const failures = Array.from({ length: 200 }, (_, index) => ({ index, item: { id: index }, error }))
  const all = readBack(new AllBranchesFailed({ state: "Ask", failures })) as AllBranchesFailed<unknown>
  expect(all.failures).toHaveLength(200)
  expect(all.failures[199]).toMatchObject({ index: 199, item: { id: 199 }, error: { status: 401 } })
})

// The field has the schema `Unknown` or `Any`.
describe.each(["error", "cause", "errors"])("untyped fields of an error (field name: %s)", (name) => {
  const body = { code: "declined", intent: { id: "pi_1", tries: [1, null] }, text: "Ask your bank" }
  const read = (type: Schema.Top, value: unknown): unknown => {
    const { decode, encode } = causeCodec(Schema.TaggedStruct("Declined", { [name]: type }))
    return Cause.squash(decode(encode(Cause.fail({ _tag: "Declined", [name]: value }))))
  }

  it.each([
    [Schema.Unknown, body],
    [Schema.Any, [body]],
    [Schema.Unknown, { ...body, param: undefined }],
    [Schema.Array(Schema.Unknown), [body, "a?b=c"]]
  ])("a field's value is stored unchanged if it is plain JSON (example number: %#)", (type, value) => {
    expect(read(type, value)).toEqual({ _tag: "Declined", [name]: value })
  })

  // The field holds a nested `Error` or a circular object. Plain JSON would be stored unchanged.
  it("storing an error removes HTTP credentials from the complex objects in such a field", () => {
    const circle: Record<string, unknown> = { request }
    circle.self = circle
    for (const value of [{ inner: callPartner() }, [callPartner()], circle])
      expect(inspect(read(Schema.Any, value), { depth: 9 })).not.toContain(secret)
  })
})

it("a stored error is still decoded as its declared class after its schema becomes stricter", () => {
  let isOffered = true
  class SoldOut extends Schema.TaggedError<SoldOut>()("SoldOut", {
    offer: Schema.Struct({ on: Schema.Date.check(Schema.makeFilter(() => isOffered)) }),
    cause: Schema.Defect()
  }) {}
  const { decode, encode } = causeCodec(Schema.Union([Declared, SoldOut]))
  const cause = Cause.fail(new SoldOut({ offer: { on: new Date(0) }, cause: callPartner() }))
  const text = encode(cause)
  isOffered = false
  for (const stored of [text, encode(decode(text)), encode(cause)]) {
    expect(stored).not.toContain(secret)
    expect(Cause.squash(decode(stored))).toBeInstanceOf(SoldOut)
    expect(Cause.squash(decode(stored))).toMatchObject({ offer: { on: new Date(0) } })
  }
})

it("a stored `CompensationFailed` keeps step payloads but removes secrets from nested errors", () => {
  const payload = { token: "t-1", lines: [{ cents: 5 }], error: callPartner() }
  const read = readBack(notUndone("no", [payload])) as CompensationFailed
  expect(read.failures[0]!.payload).toMatchObject({ token: "t-1", lines: [{ cents: 5 }], error: { status: 401 } })
  expect(stored(read)).not.toContain(secret)
})

it.each([
  ["a huge declared string", declared({ message: "é".repeat(200_000) }), Declared],
  ["a huge declared array", declared({ lines: Array.from({ length: 100_000 }, String) }), Error],
  [
    "2,000 failed compensations",
    notUndone(new Error("down"), Array.from({ length: 2000 }, Number)),
    CompensationFailed
  ],
  ["a large payload", notUndone("no", [Array.from({ length: 200_000 }, String)]), CompensationFailed]
])("a huge failure takes up at most 256 KiB in the journal (content of the failure: %s)", (_, error, type) => {
  expect(Buffer.byteLength(stored(error))).toBeLessThanOrEqual(256 * 1024)
  expect(readBack(error)).toBeInstanceOf(type)
})

it("`failureDetails` does not reveal an HTTP request that an older Sluice release saved inside an error", () => {
  const cause = {
    name: "AxiosError",
    message: "401",
    stack: "AxiosError: 401\n    at settle (a.js:1:2)",
    config: request
  }
  const reason = JSON.stringify([{ _tag: "Fail", error: { _tag: "Rejected", cause } }])
  expect(Cause.squash(codec.decode(reason))).toMatchObject({ message: "401", cause: { config: request } })
  expect(failureDetails({ status: "failed", reason })).toBe("AxiosError: 401\n    at settle (a.js:1:2)")
})

it.each([
  ["postgres://shop:a/b@c@db:5432/shop is down", "postgres://<redacted>@db:5432/shop is down"],
  [
    "GET https://t0ken@a.test/b?c=d&e=f, then /g#access=h.",
    "GET https://<redacted>@a.test/b?<redacted>, then /g#<redacted>."
  ],
  ['"Bearer eyJ.a-b" is invalid', '"Bearer <redacted>" is invalid'],
  ["Cookie: a=b; c=d\nHost: e", "Cookie: <redacted>\nHost: e"],
  ["host=db password='a b' user=c", "host=db password=<redacted> user=c"],
  ['{"client_secret": "a\\"b", "id": 1}', '{"client_secret": "<redacted>", "id": 1}'],
  ["at f (http://a.test/b.js?v=1:2:3)", "at f (http://a.test/b.js?<redacted>:2:3)"],
  ...[
    "Basic authentication failed: invalid token: expired. Why? a=b",
    "at file:///app/node_modules/@scope/a.js:1:2 and http://a.test:80/@b"
  ].map((text) => [text, text])
])("`redactSecrets` hides credentials and leaves other text unchanged (input: %j)", (text, expected) => {
  expect(redactSecrets(text, 200)).toBe(expected)
  expect(redactSecrets(expected, 200)).toBe(expected)
})

describe("printing Sluice's errors with `console.error`", () => {
  const classes = [sluice, Durable, Scheduler, Diagram]
    .flatMap((module) => Object.entries<unknown>(module))
    .filter(([, value]) => typeof value === "function" && value.prototype instanceof Error)

  it.each(classes)("the output includes the error's message and stack (error class: %s)", (name, type) => {
    const error = Object.setPrototypeOf(new Error("what is wrong"), (type as typeof Error).prototype)
    expect(inspect(error)).toMatch(new RegExp(`^(${name}|JournalUnavailable): what is wrong\\n {4}at `))
  })

  it("the output includes an error's nested causes, but no secrets from their HTTP requests", () => {
    const text = inspect(notUndone(new Rejected({ cause: callPartner() })))
    for (const part of ["could not be rolled back", "at callPartner", "ECONNREFUSED"]) expect(text).toContain(part)
    expect(text).not.toContain(secret)
  })
})

it.each([Schema.Any, Schema.Unknown])(
  "storing a failure removes credentials from an `Error` nested in a `Schema.Any` or `Schema.Unknown` field (schema: %#)",
  (details) => {
    class Refused extends Schema.TaggedError<Refused>()("Refused", { details }) {}
    const own = causeCodec(Refused)
    const text = own.encode(Cause.fail(new Refused({ details: { order: 7, tries: [{ why: callPartner() }] } })))
    expect(text).not.toContain(secret)
    expect(Cause.squash(own.decode(text))).toMatchObject({
      details: { order: 7, tries: [{ why: { message: expect.stringContaining("POST https://bank.test/pay") } }] }
    })
  }
)

// The HTTP error is the `cause` of the failure that is stored.
it.each([
  [{ status: 402, config: request, data: secret }, { status: 402 }],
  [new Response(secret, { status: 402 }), { status: 402 }],
  [{ statusCode: 402, status: secret }, { statusCode: 402 }]
])(
  "storing an HTTP client's error reduces its `response` field to the status code (example number: %#)",
  (response, kept) => {
    const error = new Rejected({ cause: Object.assign(new Error("Request failed"), { response }) })
    expect(readBack(readBack(error))).toHaveProperty("cause.response", kept)
  }
)

// The error's `cause` field has the schema `Schema.Defect`.
describe("storing errors with plain JSON causes", () => {
  it("storing an error does not redact a message or cause that is free of credentials", () => {
    const fields = { message: "Confirm at https://bank.test/confirm?payment=17", cause: { declines: [{ code: 65 }] } }
    expect(readBack(declared(fields))).toMatchObject(fields)
  })

  it.each([{ config: request }, { sent: { body: { card: secret } } }, { tried: [`/pay?key=${secret}`] }])(
    "credentials are removed from an error's message and cause before the error is stored (cause: %j)",
    (cause) => {
      const json = stored(declared({ message: `/pay?key=${secret}`, cause }))
      expect(json).not.toContain(secret)
      expect(json).toContain('"message":"/pay')
    }
  )
})

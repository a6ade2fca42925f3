/**
 * `maskRedacted` hides `Redacted` values wherever they are in a payload, and leaves the rest of the payload visible.
 */
import { assert, describe, it } from "@effect/vitest"
import { DateTime, Option, Redacted, Schema } from "effect"
import { maskRedacted } from "../../../src/durable/encoding/redaction.ts"

const Secret = Schema.RedactedFromValue(Schema.String.check(Schema.isMinLength(3)))
const secret = Redacted.make("hunter2")

class Login extends Schema.Class<Login>("Login")(
  Schema.Struct({ user: Schema.String, password: Secret }).check(
    Schema.makeFilter(({ password, user }) => Redacted.value(password) !== user)
  )
) {}

interface Tree {
  readonly key: Redacted.Redacted
  readonly below: ReadonlyArray<Tree>
}
const Tree: Schema.Codec<Tree, unknown> = Schema.Struct({
  key: Schema.Redacted(Schema.String),
  below: Schema.Array(Schema.suspend(() => Tree))
})

const hidden = "<redacted>"
const cases: Record<string, readonly [schema: Schema.Codec<unknown, unknown>, value: unknown, shown: unknown]> = {
  "a string": [Secret, secret, hidden],
  "a number": [Schema.Redacted(Schema.Number, { label: "pin" }), Redacted.make(1234, { label: "pin" }), hidden],
  "a class with a refinement": [Login, new Login({ user: "Ada", password: secret }), { user: "Ada", password: hidden }],
  "an option, a record and a tuple": [
    Schema.Struct({
      option: Schema.Option(Secret),
      record: Schema.Record(Schema.String, Secret),
      tuple: Schema.Tuple([Schema.DateTimeUtc, Secret])
    }),
    { option: Option.some(secret), record: { a: secret }, tuple: [DateTime.makeUnsafe(0), secret] },
    {
      option: { _tag: "Some", value: hidden },
      record: { a: hidden },
      tuple: ["1970-01-01T00:00:00.000Z", hidden]
    }
  ],
  "a union": [
    Schema.Union([Schema.Struct({ card: Secret }), Schema.Struct({ cash: Schema.Number })]),
    { card: secret },
    { card: hidden }
  ],
  "a recursive schema": [
    Tree,
    { key: secret, below: [{ key: secret, below: [] }] },
    { key: hidden, below: [{ key: hidden, below: [] }] }
  ],
  "a struct with renamed keys": [
    Schema.Struct({ name: Secret }).pipe(Schema.encodeKeys({ name: "n" })),
    { name: secret },
    { name: hidden }
  ]
}

describe("`maskRedacted`", () => {
  it.each(Object.entries(cases))(
    "`Redacted` values are encoded as masked JSON that can still be decoded (schema: %s)",
    (_, [schema, value, shown]) => {
      const json = Schema.toCodecJson(maskRedacted(schema))
      const encoded = Schema.encodeSync(json)(value)
      assert.deepStrictEqual(encoded, shown as typeof encoded)
      const read = Schema.decodeSync(json)(encoded)
      assert.deepStrictEqual(Schema.encodeSync(json)(read), encoded)
      assert.include(
        JSON.stringify(Schema.encodeSync(Schema.toCodecJson(schema))(value)),
        String(value).includes("pin") ? "1234" : "hunter2"
      )
    }
  )

  it("a schema without `Redacted` values is returned unchanged", () => {
    const schema = Schema.Struct({ option: Schema.Option(Schema.Date) })
    assert.strictEqual(maskRedacted(schema), schema)
  })

  it("reading the value of a masked secret with `Redacted.value` throws", () => {
    const json = Schema.toCodecJson(maskRedacted(Login))
    const login = Schema.decodeUnknownSync(json)({ user: "Ada", password: hidden })
    assert.instanceOf(login, Login)
    assert.throws(() => Redacted.value(login.password))
  })
})

/**
 * Tests how the ad exchange example parses bid requests and bid responses. It must be exactly as strict as the OpenRTB
 * specification, and must not lose any field.
 */
import { readdirSync, readFileSync } from "node:fs"
import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { BidRequest, BidResponse } from "../../examples/ad-exchange/openrtb.ts"
import { parseRequest, textOf } from "../../examples/ad-exchange/parse.ts"

const folder = new URL("../../examples/ad-exchange/openrtb/", import.meta.url)
const samples = readdirSync(folder).map((file) => JSON.parse(readFileSync(new URL(file, folder), "utf8")))

const decode = Schema.decodeUnknownSync(BidRequest)
const passOn = (request: unknown) => Schema.encodeSync(BidRequest)(decode(request))

const request = { id: "r", imp: [{ id: "1", banner: {} }], site: { id: "s" } }

describe("parsing an OpenRTB bid request", () => {
  it.each([
    ["a site without an id", { site: {} }],
    ["an app without an id", { site: undefined, app: { bundle: "b" } }],
    ["a user without an id", { user: { buyeruid: "u" } }],
    ["a digital out-of-home screen instead of a site", { site: undefined, dooh: { id: "d" } }],
    ["neither a site nor an app", { site: undefined }],
    ["an exchange-specific auction type", { at: 500 }],
    [
      "a deal with an exchange-specific auction type",
      { imp: [{ id: "1", video: {}, pmp: { deals: [{ id: "D", at: 501 }] } }] }
    ],
    ["a fixed-price deal", { imp: [{ id: "1", audio: {}, pmp: { private_auction: 1, deals: [{ id: "D", at: 3 }] } }] }],
    ["two ad formats for one impression", { imp: [{ id: "1", banner: {}, native: { request: "{}" } }] }],
    ["a time limit", { tmax: 120 }],
    [
      "null in its optional fields",
      {
        ...Object.fromEntries(
          ["app", "device", "user", "regs", "at", "tmax", "test", "cur", "wseat", "badv"].map((key) => [key, null])
        ),
        site: { id: null, domain: null },
        imp: [{ id: "1", banner: null, video: {}, bidfloor: null, bidfloorcur: null, pmp: null }]
      }
    ]
  ])("the parser accepts a request that the specification allows (content of the request: %s)", (_, more) => {
    expect(() => decode(JSON.parse(JSON.stringify({ ...request, ...more })))).not.toThrow()
  })

  it.each([
    ["no id", { id: undefined }, 'Missing key at ["id"]'],
    ["an empty id", { id: "" }, 'Expected a value with a length of at least 1 at ["id"]'],
    ["no impression", { imp: [] }, 'Expected a value with a length of at least 1 at ["imp"]'],
    [
      "an impression without an ad format",
      { imp: [{ id: "1" }] },
      'Expected one of banner, video, audio, native at least at ["imp"][0]'
    ],
    [
      "an impression whose only ad format is null",
      { imp: [{ id: "1", banner: null }] },
      'Expected one of banner, video, audio, native at least at ["imp"][0]'
    ],
    [
      "two impressions with the same id",
      {
        imp: [
          { id: "1", banner: {} },
          { id: "1", banner: {} }
        ]
      },
      'Expected an id of its own, got "1" again at ["imp"][1]["id"]'
    ],
    ["both a site and an app", { app: {} }, "Expected no more than one of site, app, dooh"],
    ["the fixed-price auction type outside a deal", { at: 3 }, 'Expected 1, 2 or at least 500 at ["at"]'],
    ["an invalid auction type", { at: 499 }, 'Expected 1, 2 or at least 500 at ["at"]'],
    [
      "a deal with an empty id",
      { imp: [{ id: "1", banner: {}, pmp: { deals: [{ id: "" }] } }] },
      'Expected a value with a length of at least 1 at ["imp"][0]["pmp"]["deals"][0]["id"]'
    ],
    [
      "a negative floor price",
      { imp: [{ id: "1", banner: {}, bidfloor: -1 }] },
      'Expected a value greater than or equal to 0 at ["imp"][0]["bidfloor"]'
    ],
    ["a string in place of a number", { tmax: "120" }, 'Expected number | null at ["tmax"]']
  ])(
    "the parser rejects an invalid request and names the problem (mistake in the request: %s)",
    async (_, more, issue) => {
      const malformed = await Effect.runPromise(Effect.flip(parseRequest(JSON.stringify({ ...request, ...more }))))
      expect(malformed.issues).toEqual([issue])
    }
  )

  it("the error message lists every problem of a request, but cuts a very long list short", async () => {
    const wrong = (count: number) =>
      JSON.stringify({ at: 3, imp: Array.from({ length: count }, (_, id) => ({ id, banner: {} })) })
    const messageOf = (text: string) => Effect.runPromise(Effect.map(Effect.flip(parseRequest(text)), (_) => _.message))
    expect(await messageOf(wrong(2))).toBe(
      'Missing key at ["id"]; Expected string at ["imp"][0]["id"]; Expected string at ["imp"][1]["id"]; Expected 1, 2 or at least 500 at ["at"]'
    )
    expect(await messageOf(wrong(100))).toMatch(/; and 82 more$/)
  })

  it.each([
    ["", "it ends too early at line 1, column 1"],
    ['{"id": "r"', "it ends too early at line 1, column 11"],
    ['{\n  "id": "r",\n  "imp": [}', '"}" is not expected at line 3, column 11'],
    ['{"id": "r"} {', '"{" is not expected at line 1, column 13'],
    ['{"id": r}', '"r" is not expected at line 1, column 8'],
    ['{"id": "a\tb"}', '"\\t" is not expected at line 1, column 10'],
    ['{"at": 01}', '"1" is not expected at line 1, column 9'],
    [`{"id": "${"r".repeat(100_000)}", nil: 1}`, '"n" is not expected at line 1, column 100012']
  ])("the error for invalid JSON gives the line and column of the problem (JSON text: %s)", async (text, issue) => {
    const malformed = await Effect.runPromise(Effect.flip(parseRequest(text)))
    expect(malformed.message).toBe(`No JSON: ${issue}`)
  })

  it.each([
    ["with a byte order mark", (text: string) => Buffer.from(`\uFEFF${text}`)],
    ["in UTF-16", (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le")],
    ["with Windows line endings", (text: string) => Buffer.from(text.replaceAll("\n", "\r\n"))]
  ])(
    "the parser gives the same result regardless of a file's encoding or line endings (file saved: %s)",
    async (_, save) => {
      const text = JSON.stringify(request, null, 2)
      const saved = await Effect.runPromise(parseRequest(textOf(save(text))))
      expect(saved).toEqual(await Effect.runPromise(parseRequest(text)))
    }
  )

  it("a request body that starts with a byte order mark is parsed normally", async () => {
    const text = JSON.stringify(request)
    expect(await Effect.runPromise(parseRequest(`\uFEFF${text}`))).toEqual(await Effect.runPromise(parseRequest(text)))
  })

  it("decoding and re-encoding a request preserves all of its fields, including extensions", () => {
    const more = {
      regs: { coppa: 1, ext: { gdpr: 1, us_privacy: "1YNN" }, gpp: "x" },
      bcat: ["IAB25"],
      wlang: ["de"],
      source: { tid: "t", ext: { schain: { nodes: [null] } } },
      test: 1,
      tmax: 100,
      user: { buyeruid: "b", ext: { consent: "c" } },
      imp: [
        {
          id: "1",
          secure: 1,
          tagid: "t",
          banner: { w: 1, ext: {} },
          pmp: { deals: [{ id: "D", guar: 1 }], ext: 1 },
          ext: { gpid: "g" }
        }
      ],
      ext: { "": 0 }
    }
    for (const sent of [...samples, { ...request, ...more }]) expect(passOn(sent)).toMatchObject(sent)
  })

  it("decoding and re-encoding a request adds the specification's defaults, but invents no other values", () => {
    expect(passOn({ ...request, regs: {}, device: { dnt: null } })).toEqual({
      ...request,
      imp: [{ id: "1", banner: {}, bidfloor: 0, bidfloorcur: "USD" }],
      regs: {},
      device: {},
      test: 0,
      at: 2,
      cur: ["USD"]
    })
  })
})

describe("parsing an OpenRTB bid response", () => {
  const read = Schema.decodeUnknownSync(BidResponse)
  const bid = { id: "b", impid: "1", price: 1 }

  it.each([
    ["no fields", {}],
    ["an empty list of bids", { id: "r", seatbid: [] }],
    ["only a reason for not bidding", { id: "r", nbr: 2 }],
    ["null in its optional fields", { id: "r", seatbid: null, nbr: 2, cur: null }]
  ])(
    "a response is parsed as having no bids if its list of bids is missing or empty (content of the response: %s)",
    (_, answer) => {
      expect(read(answer).seatbid).toEqual([])
    }
  )

  it("a response with extra fields and no buyer name is parsed unchanged", () => {
    const answer = {
      id: "r",
      cur: "EUR",
      ext: 1,
      seatbid: [{ bid: [{ ...bid, w: 300, mtype: 1, ext: { a: 1 } }], ext: {} }]
    }
    expect(read(answer)).toEqual(answer)
  })

  it.each([
    ["price", { price: "1" }],
    ["price", { price: null }],
    ["price", { price: -1 }],
    ["impid", { impid: 1 }]
  ])("a response is rejected if one of its bids has an invalid field (field: %s)", (field, wrong) => {
    expect(() => read({ id: "r", seatbid: [{ bid: [{ ...bid, ...wrong }] }] })).toThrow(`["bid"][0]["${field}"]`)
  })
})

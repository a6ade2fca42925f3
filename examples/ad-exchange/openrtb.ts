/**
 * Schemas for the subset of OpenRTB 2.6 that the exchange uses, as strict as the specification except for currencies.
 * Numbers such as (3.2.1) refer to its sections. Unknown keys are preserved, so that they reach the partners and the
 * seller.
 */
import { Option, Predicate, Schema, SchemaGetter } from "effect"

/** An object schema that also allows, and preserves, unknown keys. */
const object = <const Fields extends Schema.Struct.Fields>(fields: Fields) =>
  Schema.StructWithRest(Schema.Struct(fields), [Schema.Record(Schema.String, Schema.Unknown)])

/** An optional field. `null` is treated as absent. */
const optional = <S extends Schema.Constraint>(schema: S) =>
  Schema.optionalKey(Schema.NullOr(schema)).pipe(
    Schema.decodeTo(Schema.optionalKey(Schema.toType(schema)), {
      decode: SchemaGetter.transformOptional(Option.filter(Predicate.isNotNull)),
      encode: SchemaGetter.passthrough()
    })
  )

const withDefault = <S extends Schema.Constraint>(schema: S, value: S["Type"]) =>
  Schema.optionalKey(Schema.NullOr(schema)).pipe(
    Schema.decodeTo(Schema.toType(schema), {
      decode: SchemaGetter.transformOptional((input: Option.Option<S["Type"] | null>) =>
        input.pipe(
          Option.filter(Predicate.isNotNull),
          Option.orElseSome(() => value)
        )
      ),
      encode: SchemaGetter.passthrough()
    })
  )

const Id = Schema.NonEmptyString
const Text = optional(Schema.String)
const Texts = optional(Schema.Array(Schema.String))
const YesNo = Schema.Literals([0, 1])
const Flag = withDefault(YesNo, 0)
const Anything = optional(object({}))

/** A currency's code. Some senders write it in lower case, or send an empty string for the default. */
const Currency = Schema.String.pipe(
  Schema.decode({
    decode: SchemaGetter.transform((code) => code.trim().toUpperCase() || "USD"),
    encode: SchemaGetter.passthrough()
  })
)

/** Price for a thousand impressions. */
const Price = Schema.Finite.check(Schema.isGreaterThanOrEqualTo(0))

/**
 * The auction type decides how the price is set. It is one of the standard `types`, or 500 and above for
 * exchange-specific types.
 */
const AuctionType = (...types: ReadonlyArray<number>) =>
  Schema.Int.check(
    Schema.makeFilter((at: number) => types.includes(at) || at >= 500 || `Expected ${types.join(", ")} or at least 500`)
  )

/** The terms of a deal that a seller and buyers agreed in advance (3.2.12). */
export const Deal = object({
  id: Id,
  bidfloor: withDefault(Price, 0),
  bidfloorcur: withDefault(Currency, "USD"),
  at: optional(AuctionType(1, 2, 3)),
  wseat: Texts,
  wadomain: Texts
})
export type Deal = typeof Deal.Type

const PrivateMarketplace = object({ private_auction: Flag, deals: withDefault(Schema.Array(Deal), []) })

/** The ad formats, ordered so that a bid's `mtype` (4.2.3) is the index plus one. */
export const formats = ["banner", "video", "audio", "native"] as const
export type Format = (typeof formats)[number]

/** An ad slot that is for sale (3.2.4). */
export const Impression = object({
  id: Id,
  banner: Anything,
  video: Anything,
  audio: Anything,
  native: Anything,
  bidfloor: withDefault(Price, 0),
  bidfloorcur: withDefault(Currency, "USD"),
  pmp: optional(PrivateMarketplace)
}).check(
  Schema.makeFilter((imp) => formats.some((format) => imp[format]) || `Expected one of ${formats.join(", ")} at least`)
)
export type Impression = typeof Impression.Type

export const Device = object({
  ua: Text,
  ip: Text,
  devicetype: optional(Schema.Int),
  geo: optional(object({ country: Text })),
  dnt: optional(YesNo),
  lmt: optional(YesNo)
})
export type Device = typeof Device.Type

/** Where the ads will be shown: a website, an app or a public screen. */
export const Inventory = object({ id: Text, domain: Text, page: Text, bundle: Text })
export type Inventory = typeof Inventory.Type

const User = object({ id: Text, keywords: Text })

// Older OpenRTB versions put these privacy fields in `regs.ext`, so we accept them in both places.
const rules = { gdpr: optional(YesNo), gpp: Text, gpp_sid: optional(Schema.Array(Schema.Int)), us_privacy: Text }

/** The flags and consent strings that say which privacy laws apply to the user (3.2.3). */
const PrivacyRules = object(rules)
export type PrivacyRules = typeof PrivacyRules.Type

const Regulations = object({ ...rules, coppa: optional(YesNo), ext: optional(PrivacyRules) })

const inventories = ["site", "app", "dooh"] as const

/** A bid request (3.2.1). */
export const BidRequest = object({
  id: Id,
  imp: Schema.Array(Impression).check(
    Schema.isMinLength(1),
    Schema.makeFilter((imps) => {
      const seen = new Set<string>()
      return imps.flatMap(({ id }, index) => {
        const isNew = !seen.has(id)
        seen.add(id)
        return isNew
          ? []
          : [{ path: [index, "id"], issue: `Expected an id of its own, got ${JSON.stringify(id)} again` }]
      })
    })
  ),
  site: optional(Inventory),
  app: optional(Inventory),
  dooh: optional(Inventory),
  device: withDefault(Device, {}),
  user: optional(User),
  regs: optional(Regulations),
  test: Flag,
  at: withDefault(AuctionType(1, 2), 2),
  tmax: optional(Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))),
  wseat: Texts,
  bseat: Texts,
  acat: Texts,
  bcat: Texts,
  badv: Texts,
  bapp: Texts,
  cur: withDefault(Schema.Array(Currency), ["USD"])
}).check(
  Schema.makeFilter(
    (request) =>
      inventories.filter((inventory) => request[inventory]).length <= 1 ||
      `Expected no more than one of ${inventories.join(", ")}`
  )
)
export type BidRequest = typeof BidRequest.Type

/** An offer for one impression (4.2.3). */
export const Bid = object({
  id: Schema.String,
  impid: Schema.String,
  price: Price,
  adid: Text,
  adm: Text,
  adomain: Texts,
  bundle: Text,
  burl: Text,
  cat: Texts,
  dealid: Text,
  lurl: Text,
  mtype: optional(Schema.Int),
  nurl: Text
})
export type Bid = typeof Bid.Type

// A "seat" is the buyer behind a set of bids (4.2.2). If `group` is 1, the bids must all win or all lose.
const seat = { seat: Text, group: optional(YesNo) }

/** The buyer's fields from a `seatbid`, without the bids. */
export const Seat = object(seat)

/** A bid response (4.2.1). A response without bids declines the request, and may be just `{}`. */
export const BidResponse = object({
  id: Text,
  bidid: Text,
  cur: withDefault(Currency, "USD"),
  nbr: optional(Schema.Int),
  seatbid: withDefault(Schema.Array(object({ ...seat, bid: Schema.Array(Bid) })), [])
})
export type BidResponse = typeof BidResponse.Type

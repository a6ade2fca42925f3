/** Services that provide data to the exchange, with Layers that hold their data in memory. */
import { Context, Effect, Layer, Ref, Schema } from "effect"
import type { Profile } from "./definition.ts"
import type { Device, Inventory } from "./openrtb.ts"

/** Failure of a service that cannot answer. The services in memory never fail. */
export class LookupFailed extends Schema.TaggedError<LookupFailed>()("LookupFailed", { service: Schema.String }) {}

/** Block list of sites and apps. The exchange sells for all others. */
export class Sites extends Context.Service<
  Sites,
  {
    /** Returns the entry of the list that matches the id, the bundle, the domain or the page. A domain includes its subdomains. */
    blockedAs(inventory: Inventory): Effect.Effect<string | undefined>
  }
>()("ad-exchange/Sites") {
  static readonly layer = Layer.sync(Sites, () => {
    const ids = ["4711"]
    const bundles = ["example.blocked.app"]
    const domains = ["blocked.example"]
    const blockedAs = ({ bundle, domain, id, page }: Inventory) =>
      Effect.succeed(
        ids.find((blocked) => blocked === id) ??
          bundles.find((blocked) => blocked === bundle) ??
          domains.find((blocked) => [domain, page].some((address) => `.${hostOf(address)}`.endsWith(`.${blocked}`)))
      )
    return { blockedAs }
  })
}

/** Returns the host in lower case. Sellers send a domain as a name or as a URL. */
const hostOf = (address = ""): string =>
  URL.parse(/^\w+:\/\//.test(address) ? address : `http://${address}`)?.hostname.replace(/\.$/, "") ?? ""

/** Interests of the users. */
export class Profiles extends Context.Service<
  Profiles,
  { lookup(userId: string | undefined): Effect.Effect<Profile, LookupFailed> }
>()("ad-exchange/Profiles") {
  static readonly layer = Layer.sync(Profiles, () => {
    const automotive = ["55816b39711f9b5acf3b90e313ed29e51665623f", "456789876567897654678987656789"]
    const lookup = (userId = "") => Effect.succeed({ interests: automotive.includes(userId) ? ["IAB2"] : [] })
    return { lookup }
  })
}

/** Country of a device, from the request or from the IP address. It is `undefined` for an unknown address. */
export class Geo extends Context.Service<
  Geo,
  { locate(device: Device): Effect.Effect<string | undefined, LookupFailed> }
>()("ad-exchange/Geo") {
  static readonly layer = Layer.succeed(Geo, {
    locate: ({ geo, ip = "" }) => Effect.succeed(geo?.country ?? (ip.startsWith("123.145.") ? "CHN" : undefined))
  })
}

/** Type of a device, as a code of OpenRTB: 2 is a personal computer, 4 a phone, 5 a tablet. It is `undefined` for any other device. */
export class Devices extends Context.Service<Devices, { detect(device: Device): Effect.Effect<number | undefined> }>()(
  "ad-exchange/Devices"
) {
  static readonly layer = Layer.succeed(Devices, {
    detect: ({ devicetype, ua = "" }) =>
      Effect.succeed(devicetype ?? deviceTypes.find(([pattern]) => pattern.test(ua))?.[1])
  })
}

const deviceTypes = [
  [/iPhone|Android.*Mobile/, 4],
  [/iPad|Android/, 5],
  [/Windows|Macintosh|X11/, 2]
] as const

/** An event that the exchange records. */
export type TrackedEvent =
  | { readonly kind: "sale"; readonly request: string; readonly price: number }
  | { readonly kind: "auction"; readonly request: string; readonly bids: number }
  | { readonly kind: "no fill"; readonly request: string; readonly cause: string }

/** Records of the exchange: sales, auctions, and requests without a sale. */
export class Tracking extends Context.Service<
  Tracking,
  {
    record(event: TrackedEvent): Effect.Effect<void>
    readonly events: Effect.Effect<ReadonlyArray<TrackedEvent>>
  }
>()("ad-exchange/Tracking") {
  static readonly layer = Layer.effect(
    Tracking,
    Effect.map(Ref.make<ReadonlyArray<TrackedEvent>>([]), (events) => ({
      record: (event) => Ref.update(events, (all) => [...all, event]),
      events: Ref.get(events)
    }))
  )
}

/** The reasons why a bid can lose, with their OpenRTB loss codes. */
import { Schema } from "effect"

export const Loss = Schema.Struct({ code: Schema.Int, cause: Schema.String })
export type Loss = typeof Loss.Type

/** A loss notice carries only a code, so this is all that a bidder learns about why it lost. */
const meanings = {
  1: "the exchange could not process the bid",
  3: "the bid was invalid",
  4: "the bid named no valid deal",
  100: "the bid was below the floor",
  101: "the bid was below the deal's floor",
  102: "another bid was higher",
  103: "a bid on a deal won",
  104: "the seat is blocked",
  204: "the ad has the wrong format",
  205: "the advertiser is blocked",
  206: "the app is blocked",
  209: "the category is blocked",
  213: "the deal does not allow the ad"
}

/** Translates the code in a loss notice into words. */
export const describeLossCode = (code: string): string =>
  Object.entries(meanings).find(([key]) => key === code)?.[1] ?? `unknown reason ${code}`

const loss = (code: keyof typeof meanings, cause: string): Loss => ({ code, cause })

export const outbid = loss(102, "a higher bid")
export const outbidByDeal = loss(103, "a higher bid")
export const group = loss(102, "a group that does not win as a whole")
export const impression = loss(3, "no such impression")
export const price = loss(3, "a price that cannot be meant")
export const currency = loss(3, "a currency that the request does not allow")
export const floorCurrency = loss(1, "no rate for the currency of the floor")
export const auctionType = loss(1, "an auction type that the exchange does not have")
export const seat = loss(104, "a seat that may not buy")
export const advertiser = loss(205, "a blocked advertiser")
export const app = loss(206, "a blocked app")
export const format = loss(204, "an ad of a format that is not wanted")
export const category = loss(209, "a blocked category")
export const privateAuction = loss(4, "no deal in a private auction")
export const deal = loss(4, "no such deal")
export const dealSeat = loss(104, "a deal for other seats")
export const dealAdvertiser = loss(213, "a deal for other advertisers")
export const floor = loss(100, "no bid above the floor")
export const dealFloor = loss(101, "no bid above the floor of its deal")

/** Runs the auction for each impression, which decides the winning bid and the price that it pays. */
import { Array, Result } from "effect"
import { match } from "ts-pattern"
import type { AuctionResult, LostBid, PartnerBid, Profile, Sale, ScoredBid } from "./definition.ts"
import * as losses from "./losses.ts"
import { convert, isCurrency, withoutNoise } from "./money.ts"
import type { BidRequest, Impression } from "./openrtb.ts"
import { type Terms, termsOf } from "./rules.ts"

const relevanceBonus = 1.3

/** Returns the score of a bid: its price in USD, with a bonus if it matches an interest of the user. */
export const scoreOf = ({ bid, cur }: PartnerBid, { interests }: Profile): number => {
  const isRelevant = bid.cat?.some((category) => interests.includes(category))
  // A bid in a currency with no exchange rate scores 0. `rules.ts` rejects it later.
  const usd = convert(bid.price, cur, "USD") || 0
  return isRelevant ? withoutNoise(usd * relevanceBonus) : usd
}

/** A bid that has passed the seller's rules, with the floor price and auction type that apply to it. */
interface Contender extends Terms {
  readonly offer: ScoredBid
}

/** Sells each impression to its best eligible bid, and records why every other bid lost. */
export const runAuction = (request: BidRequest, offers: ReadonlyArray<ScoredBid>): AuctionResult => {
  const [admitted, rejected] = Array.partition(offers, (offer) =>
    Result.mapBoth(termsOf(request, offer), {
      onSuccess: (terms): Contender => ({ ...terms, offer }),
      onFailure: (loss) => ({ offer, loss })
    })
  )
  const { contenders, split } = withWholeGroups(request, offers, admitted)
  const ranking = rank(request, contenders)
  const sales = ranking.map(sell)

  const lost = (offer: ScoredBid, loss: losses.Loss): LostBid => {
    const sale = sales.find(({ bid }) => bid.impid === offer.bid.impid)
    return { ...offer, loss, ...(sale && isCurrency(offer.cur) && { price: convert(sale.price, sale.cur, offer.cur) }) }
  }
  const outbid = ({ offer }: Contender, best: Contender): LostBid => ({
    ...lost(offer, best.offer.bid.dealid === undefined ? losses.outbid : losses.outbidByDeal),
    minToWin: priceToMatch(best.offer, offer)
  })
  const losers = [
    ...ranking.flatMap(([best, ...others]) => others.map((other) => outbid(other, best))),
    ...split.map(({ offer }) => lost(offer, losses.group)),
    ...rejected.map(({ loss, offer }) => lost(offer, loss))
  ]
  return { sales, losers }
}

/** Returns the bids for each impression that has any, the highest score first. Equal bids keep their order of arrival. */
const rank = ({ imp: imps }: BidRequest, contenders: ReadonlyArray<Contender>) => {
  const rivals = new Map(imps.map((imp): [Impression, Array<Contender>] => [imp, []]))
  for (const contender of contenders.toSorted((a, b) => b.offer.score - a.offer.score)) {
    rivals.get(contender.imp)?.push(contender)
  }
  return [...rivals.values()].filter(Array.isArrayNonEmpty)
}

/**
 * Enforces all-or-nothing groups: a buyer can ask that its bids win together or not at all. Groups are tried in order
 * of total score. A group is accepted if all of its bids win and every group accepted before it still wins.
 * `contenders` has the bids that stay in the auction, and `split` has the bids of the rejected groups.
 */
const withWholeGroups = (request: BidRequest, offers: ReadonlyArray<ScoredBid>, admitted: ReadonlyArray<Contender>) => {
  const bidsOf = new Map<string, ReadonlyArray<ScoredBid>>()
  for (const offer of offers.filter(isGrouped)) bidsOf.set(offer.lot, [...(bidsOf.get(offer.lot) ?? []), offer])
  const totalScore = (lot: string) => bidsOf.get(lot)!.reduce((sum, { score }) => withoutNoise(sum + score), 0)

  const contendersOf = (lots: ReadonlySet<string>) =>
    Array.partition(admitted, (contender) =>
      isGrouped(contender.offer) && !lots.has(contender.offer.lot) ? Result.fail(contender) : Result.succeed(contender)
    )
  const allGroupsWin = (lots: ReadonlySet<string>): boolean => {
    const [contenders] = contendersOf(lots)
    const won = new Map<string, number>()
    for (const [{ offer }] of rank(request, contenders)) won.set(offer.lot, (won.get(offer.lot) ?? 0) + 1)
    return [...lots].every((lot) => won.get(lot) === bidsOf.get(lot)!.length)
  }
  const acceptedLots = new Set<string>()
  for (const lot of [...bidsOf.keys()].toSorted((a, b) => totalScore(b) - totalScore(a))) {
    acceptedLots.add(lot)
    if (!allGroupsWin(acceptedLots)) acceptedLots.delete(lot)
  }
  const [contenders, split] = contendersOf(acceptedLots)
  return { contenders, split }
}

const isGrouped = ({ seatbid }: ScoredBid): boolean => seatbid.group === 1

/** Sells an impression to the best bid. In a second-price auction (`at` 2), the runner-up sets the price. */
const sell = ([{ at, floor, offer, usdFloor }, next]: Array.NonEmptyReadonlyArray<Contender>): Sale => {
  const { bid, cur } = offer
  const level = Math.max(floor, next ? priceToMatch(next.offer, offer) : floor)
  const price = match(at)
    .with(1, () => bid.price)
    .with(2, () => Math.min(bid.price, Math.max(floor, Math.round(level * 10_000) / 10_000)))
    .with(3, () => floor)
    .exhaustive()
  // Currency conversion is inexact, so clamp the USD price between the floor and the bid.
  const usd = Math.min(convert(bid.price, cur, "USD"), Math.max(usdFloor, convert(price, cur, "USD")))
  return { ...offer, price, usd, minToWin: Math.min(bid.price, level) }
}

/** Returns the price, in its own currency, at which the second bid would tie with the score of `other`. */
const priceToMatch = (other: ScoredBid, { bid, cur, score }: ScoredBid): number => {
  const usd = convert(bid.price, cur, "USD")
  const bonus = usd > 0 ? score / usd : 1
  return convert(withoutNoise(other.score / bonus), "USD", cur)
}

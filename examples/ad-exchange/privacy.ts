/** Decides whether the exchange may use a request's user data, and removes that data if not. */
import { Struct } from "effect"
import type { BidRequest, PrivacyRules } from "./openrtb.ts"

/**
 * Whether a law or the user forbids looking up the user's profile and identifying the user to partners. The exchange
 * understands the opt-out in `us_privacy`. It does not parse TCF or GPP consent strings, so whenever one of those
 * applies, it assumes that consent was refused.
 */
export const isProtected = ({ device, regs }: BidRequest): boolean =>
  [regs?.coppa, device.dnt, device.lmt].includes(1) ||
  [regs, regs?.ext].some((rules) => rules !== undefined && forbids(rules))

const forbids = ({ gdpr, gpp = "", gpp_sid = [], us_privacy = "" }: PrivacyRules): boolean => {
  const isOptOut = us_privacy !== "" && !/^1.[N-]/i.test(us_privacy)
  // A section id of -1 means that no part of the GPP string applies.
  const isGppInForce = gpp_sid.length > 0 ? gpp_sid.some((section) => section !== -1) : gpp !== ""
  return gdpr === 1 || isOptOut || isGppInForce
}

/** Removes everything that could identify the user, keeping only device details that many users share. */
export const anonymous = ({ user: _, ...request }: BidRequest): BidRequest => ({
  ...request,
  device: Struct.pick(request.device, ["ua", "devicetype", "os", "make", "model", "w", "h", "language", "dnt", "lmt"])
})

/** Compares domains. OpenRTB asks for a bare domain, but sellers and bidders also send full URLs. */

/** Whether an address is in a domain or one of its subdomains: `https://shop.ford.com/cars` is in `ford.com`. */
export const isInDomain = (address: string, domain: string): boolean =>
  `.${hostOf(address)}`.endsWith(`.${hostOf(domain)}`)

/** Returns the lower-case host name. An address that is no URL, such as a brand's name, is compared as a whole. */
const hostOf = (address: string): string => {
  const text = address.trim()
  const host = URL.parse(/^\w+:\/\//.test(text) ? text : `http://${text}`)?.hostname || text
  return host.toLowerCase().replace(/\.$/, "")
}

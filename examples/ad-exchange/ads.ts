/** Sample ad markup for the simulated bidders: HTML for banners, VAST for video and audio, and JSON for native ads. */
import type { Format } from "./openrtb.ts"

/** Builds an ad whose URL contains the `AUCTION_PRICE` macro, so that the advertiser learns the price that was paid. */
export const adOf = (format: Format, name: string, domain: string): string => {
  const url = `https://${domain}?paid=\${AUCTION_PRICE}`
  const vast = (type: string) =>
    `<VAST version="4.2"><Ad><InLine><AdSystem>${name}</AdSystem><AdTitle>${name}</AdTitle><Impression><![CDATA[${url}]]></Impression>` +
    `<Creatives><Creative><Linear><Duration>00:00:15</Duration><MediaFiles><MediaFile delivery="progressive" type="${type}">` +
    `<![CDATA[https://${domain}/ad]]></MediaFile></MediaFiles></Linear></Creative></Creatives></InLine></Ad></VAST>`
  const ads = {
    banner: () => `<a href="${url}">${name}</a>`,
    video: () => vast("video/mp4"),
    audio: () => vast("audio/mpeg"),
    native: () => JSON.stringify({ native: { link: { url }, assets: [{ id: 1, title: { text: name } }] } })
  }
  return ads[format]()
}

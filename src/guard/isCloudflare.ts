/**
 * A queue starts all its waiting calls from one timer, but Cloudflare Workers cancel a request's timers when the request
 * ends. So on Cloudflare, calls that may belong to different requests must not share a queue.
 */
export const isCloudflare = (): boolean => globalThis.navigator?.userAgent === "Cloudflare-Workers"

/** Rejects an API that does not list its endpoints, and a dashboard without a login. */
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import type { HandlerOptions, Runs } from "sluice/promise"
import { Parcel } from "../right/parcels.ts"

declare const parcels: Runs<typeof Parcel>
declare const page: "/runs" | undefined

const options: HandlerOptions<typeof Parcel> = { page, authorize: async ({ headers }) => headers.has("cookie") }
export const right = [parcels.handler(options), parcels.handler({ metrics: "/metrics" })]

export const api = parcels.handler({ api: "/parcels" }) // expect: "Property 'endpoints' is missing"
export const dashboard = parcels.handler({ page: "/runs", hosts: ["localhost"] }) // expect: "Property 'authorize' is missing"
export const sometimes = parcels.handler({ page }) // expect: "Property 'authorize' is missing"
export const answer = parcels.handler({ page, authorize: ({ headers }) => headers.get("cookie") }) // expect: "boolean"
export const group = Http.group(Parcel, { path: "/parcels" }) // expect: "Property 'endpoints' is missing"
export const layer = Page.layer({ workflows: [Parcel] }) // expect: "Property 'authorize' is missing"

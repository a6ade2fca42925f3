/** Rejects HTTP endpoints for a workflow that cannot be stored, and an API that lacks them. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Http from "sluice/http"
import { Api } from "../right/http.ts"
import { Parcel } from "../right/parcels.ts"

const table = Workflow.define("Upload").exit("Done", Schema.Void)
class Upload extends table.state("Send", Workflow.type<Blob>(), ["Done"]).start("Send") {}
class Signal extends table.signal("More", Workflow.type<Blob>()).state("Send", Schema.Void, ["Done"]).start("Send") {}

export const payload = Http.group(Upload, { endpoints: [] }) // expect: "'Send' has a payload without a schema: replace Workflow.type by one"
export const signal = Http.group(Signal, { endpoints: [] }) // expect: "the signal 'More' has a payload without a schema"
export const path = Http.group(Parcel, { path: "parcels", endpoints: [] }) // expect: '"parcels"'
export const missing = Http.layer(Api, Upload) // expect: "the API has no endpoints of 'Upload': add Http.group(Upload)"

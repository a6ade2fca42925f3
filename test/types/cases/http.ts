/** Rejects HTTP endpoints for a workflow that runs in memory, and an API that lacks them. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Http from "sluice/http"
import { Api } from "../right/http.ts"
import { Parcel } from "../right/parcels.ts"

class Upload extends Workflow.define("Upload").state("Send", Schema.Void, ["Done"]).exit("Done").start("Send") {}
class Other extends Workflow.durable("Upload", { timeout: "1 day" })
  .state("Send", Schema.Void, ["Done"])
  .exit("Done")
  .start("Send") {}

export const inMemory = Http.group(Upload, { endpoints: [] }) // expect: "'Upload' is for runs in memory"
export const path = Http.group(Parcel, { path: "parcels", endpoints: [] }) // expect: '"parcels"'
export const missing = Http.layer(Api, Other) // expect: "the API has no endpoints of 'Upload': add Http.group(Upload)"

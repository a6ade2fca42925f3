/** `sluice publish` cannot save brands, so a migration needs no function where only a string's brand is new. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"

const keysWith = <Id extends Schema.Codec<string, string>>(id: Id) => ({
  struct: Schema.Struct({ id, note: Schema.optionalKey(id), at: Schema.DateTimeUtc, extra: Schema.Unknown }),
  nullable: Schema.NullOr(id),
  array: Schema.NonEmptyArray(id),
  option: Schema.Option(id),
  result: Schema.Result(id, id),
  redacted: Schema.Redacted(id),
  chunk: Schema.Chunk(id),
  hashMap: Schema.HashMap(id, id),
  hashSet: Schema.HashSet(id),
  map: Schema.ReadonlyMap(id, id),
  set: Schema.ReadonlySet(id)
})

const BoxId = Schema.String.pipe(Schema.brand("BoxId"))
const Carrier = Schema.Literals(["air", "road"])

class Return1 extends Workflow.define("Return")
  .signal("Collected", Carrier)
  .store(keysWith(Schema.String))
  .state("Open", Schema.String, ["Done"])
  .exit("Done")
  .start("Open") {}

class Return extends Workflow.define("Return", { version: 2 })
  .signal("Collected", Carrier.pipe(Schema.brand("Carrier")))
  .store(keysWith(BoxId))
  .state("Open", BoxId, ["Done"])
  .exit("Done")
  .start("Open") {}

Durable.migrate(Return1, Return)

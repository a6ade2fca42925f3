/** Everything that needs a journal rejects `Workflow.define`, and names the safe form. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { layer as journal } from "sluice/durable/memory"
import * as Http from "sluice/http"
import { open, work } from "sluice/promise"
import * as Testing from "sluice/testing"

class Sale extends Workflow.define("Sale").state("Pay", Schema.Void, ["Paid"]).exit("Paid").start("Pay") {}
const sale = Sale.implement({ Pay: ({ to }) => to.Paid() })

Durable.layer(sale) // expect: "'Sale' is for runs in memory: declare it with Workflow.durable(name, { timeout }) to give it a journal"
Durable.client(Sale) // expect: "'Sale' is for runs in memory"
Durable.group().add(sale) // expect: "'Sale' is for runs in memory"
Http.group(Sale, { endpoints: [] }) // expect: "'Sale' is for runs in memory"
open(sale, { journal }) // expect: "'Sale' is for runs in memory"
open.client(Sale, { journal }) // expect: "'Sale' is for runs in memory"
work(sale, { journal }) // expect: "'Sale' is for runs in memory"
Testing.runDurable(sale, undefined) // expect: "'Sale' is for runs in memory"
Testing.crashes(sale, undefined) // expect: "'Sale' is for runs in memory"

// The old definition of a migration may stay as it was.
class Next extends Workflow.durable("Sale", { timeout: "1 day", version: 2 })
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}
Durable.layer(Next.implement({ Pay: ({ to }) => to.Paid() }), { migrations: [Durable.migrate(Sale, Next)] })

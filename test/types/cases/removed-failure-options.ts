/** `onFailure` and the `rollback` option each get one sentence that names the safe form. */
import { Schema } from "effect"
import { Workflow } from "sluice"

class Sale extends Workflow.define("Sale").state("Pay", Schema.Void, ["Paid"]).exit("Paid").start("Pay") {}
class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const sale = { Pay: Sale.task("Pay", ({ to }) => to.Paid()) }
const order = { Pay: Order.task("Pay", ({ to }) => to.Paid()) }

Sale.implement(sale, { onFailure: "block" }) // expect: "the option 'onFailure' is removed: declare the workflow with Workflow.durable"
Order.implement(order, { onFailure: "block" }) // expect: "the option 'onFailure' is removed"
Order.implement(order, { onFailure: "fail" }) // expect: "the option 'onFailure' is removed"
Sale.implement(sale, { rollback: () => false }) // expect: "the option 'rollback' is removed", "catch it and go to an exit"
Order.implement(order, { rollback: () => false }) // expect: "the option 'rollback' is removed"

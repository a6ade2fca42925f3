/** Rejects an abbreviated duration such as "300ms", and suggests the right spelling. */
import { type Duration, Schema } from "effect"
import { Join, Workflow } from "sluice"

class Sale extends Workflow.define("Sale")
  .state("Pay", Schema.Int, ["Paid", "Left"])
  .exit("Paid", Schema.Int)
  .exit("Left", Schema.Void)
  .start("Pay") {}

const pay = Sale.task("Pay", ({ to }) => to.Left())
const split = Sale.split("Pay", { a: () => 1 })

pay.timeout("300ms") // expect: 'write: "300 millis"'
pay.timeout("300 ms") // expect: 'write: "300 millis"'
pay.timeout("300 milliseconds") // expect: 'write: "300 millis"'
pay.timeout("1.5s") // expect: 'write: "1.5 seconds"'
pay.timeout("2m") // expect: 'write: "2 minutes"'
pay.timeout("1h") // expect: 'write: "1 hour"'
pay.timeout("7d") // expect: 'write: "7 days"'
pay.timeout("soon") // expect: '"soon"', 'Input'
Sale.task("Pay", ({ to }) => to.Paid.after("5s", 1)) // expect: 'write: "5 seconds"'
Sale.task("Pay", ({ to }) => to.Left.after("1w")) // expect: 'write: "1 week"'
split.join(Join.allSettled({ within: "200ms" }), ({ to }) => to.Left()) // expect: 'write: "200 millis"'

export const right = pay.timeout("300 millis").timeout(({ payload }) => `${payload} seconds`)
export const generic = <Limit extends Duration.Input>(limit: Limit) => pay.timeout(limit)
export const genericText = <Limit extends `${number} seconds`>(limit: Limit) => pay.timeout(limit)
export const passedOn = (...limit: Parameters<typeof pay.timeout>) => pay.timeout(...limit)
export const mapped = (["1 second", 5] as const).map(pay.timeout)

// Says what to pass instead if an argument or a type argument is of the wrong kind.
import { Data, Effect, Schema, Semaphore } from "effect"
import { AllBranchesFailed, Workflow } from "sluice"
import * as Guard from "sluice/guard"
import { Down, Pay, type Sale } from "../right/library.ts"

class Late extends Data.TaggedError("Late") {}

Workflow.define("Sale").failure(Late) // expect: "pass Workflow.type<MyError>()"
Workflow.define("Sale").failure(AllBranchesFailed) // expect: "pass Workflow.type<MyError>()"
Workflow.define("Sale").state("Pay", { id: Schema.String }, ["Paid"]) // expect: "such as Schema.Struct("
Workflow.define("Sale").exit("Paid", { id: Schema.String }) // expect: "such as Schema.Struct("
Workflow.define("Sale").state("Pay", ["Paid"]) // expect: "at least 3 arguments"

type Input = Workflow.Input<Sale> // expect: "write typeof before its name"
const error: Workflow.Error<typeof Sale> = new Down() // expect: "pass the type of the workflow that .implement returns"

Pay.guard(Guard.bulkhead(Semaphore.makeUnsafe(4))) // expect: "semaphore.withPermits(1)"
Pay.guard(Effect.timeoutOption("1 second")) // expect: "a guard must succeed with the unchanged result of its work"

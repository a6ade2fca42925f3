/** Runs the demonstration: `node examples/order-fulfilment/main.ts`. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect } from "effect"
import { TestClock } from "effect/testing"
import { program } from "./fulfilment.ts"

// The test clock waits for woken fibers before it advances. Its default limit of one second can be too short on a busy
// machine.
program.pipe(Effect.provide(TestClock.layer({ warningDelay: "1 hour" })), NodeRuntime.runMain)

/**
 * Test clock of `it.effect`. By default, Effect's clock waits one real second for a fiber that it has woken, and then moves on. On a busy
 * machine, such a fiber can need longer.
 */
import * as TestClock from "effect/testing/TestClock"

export const layer = () => TestClock.layer({ warningDelay: "1 hour" })

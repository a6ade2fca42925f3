import { expect, it } from "vitest"
import { type DueTick, judgeTick, type TickRules } from "../../src/scheduler/tickQueue.ts"

const onTime = { lateMillis: 0, isOvertaken: false, hasRoom: true, isBehind: false, isReplacing: false }

it.each<[TickRules["missed"], TickRules["overlap"], Partial<DueTick & TickRules>, string]>([
  ["last", "skip", {}, "queue"],
  ["last", "skip", { hasRoom: false }, "busy"],
  ["last", "queue", { hasRoom: false }, "full"],
  ["last", "cancel", { hasRoom: false }, "replace"],
  ["last", "skip", { lateMillis: 3_600_000 }, "queue"],
  ["last", "cancel", { isOvertaken: true }, "last"],
  ["none", "skip", { lateMillis: 59_999 }, "queue"],
  ["none", "skip", { lateMillis: 60_000 }, "none"],
  ["none", "queue", { isOvertaken: true }, "none"],
  ["all", "skip", { hasRoom: false }, "busy"],
  ["all", "skip", { hasRoom: false, lateMillis: 60_000 }, "catchUp"],
  ["all", "skip", { hasRoom: false, isBehind: true }, "catchUp"],
  ["all", "cancel", { isOvertaken: true }, "catchUp"],
  ["all", "cancel", { isOvertaken: true, isReplacing: true }, "replace"]
])("with missed: %s and overlap: %s, the verdict on a tick with %o is '%s'", (missed, overlap, changes, verdict) => {
  const all = { ...onTime, missed, overlap, ...changes }
  expect(judgeTick(all, all)).toBe(verdict)
})

/** A light that `Toggle` switches on and off, and that goes off by itself after 30 seconds. `Stop` ends it. */
import { Effect, Fiber, Option, Queue, Schema, type Scope, Stream } from "effect"
import { Workflow } from "sluice"
import { toPromise } from "sluice/promise"
import { createActor, createMachine } from "xstate"
import * as z from "zod"
import { type Start, startActor, startFiber } from "./Machine.ts"

export type Command = "Toggle" | "Stop"

export const toggleCounts = { switchedOn: 0, timedOut: 0 }

const counted = <A>(name: keyof typeof toggleCounts, result: A): A => {
  toggleCounts[name]++
  return result
}

class Light extends Workflow.define("Light")
  .signal("Toggle")
  .signal("Stop")
  .state("Off", Schema.Void, ["On", "Stopped"])
  .state("On", Schema.Void, ["Off", "Stopped"])
  .exit("Stopped")
  .start("Off") {}

class PhasedLight extends Workflow.define("PhasedLight")
  .signal("Toggle")
  .signal("Stop")
  .state("Off", Schema.Void, ["On"])
  .state("On", Schema.Void, ["Off"])
  .exit("Stopped")
  .phase("Powered", ["Off", "On"], ["Stopped"])
  .start("Off") {}

const handlers = {
  Off: Light.wait("Off", { Toggle: ({ to }) => counted("switchedOn", to.On()), Stop: ({ to }) => to.Stopped() }),
  On: Light.wait("On", { Toggle: ({ to }) => to.Off(), Stop: ({ to }) => to.Stopped() }).after("30 seconds", ({ to }) =>
    counted("timedOut", to.Off())
  )
}

const light = Light.implement(handlers)

/** Handles `Stop` as a phase would. */
const lightWithOn = Light.implement({
  Off: Light.wait("Off", { Toggle: ({ to }) => counted("switchedOn", to.On()) }).on({ Stop: ({ to }) => to.Stopped() }),
  On: Light.wait("On", { Toggle: ({ to }) => to.Off() })
    .after("30 seconds", ({ to }) => counted("timedOut", to.Off()))
    .on({ Stop: ({ to }) => to.Stopped() })
})

const lightInPhase = PhasedLight.implement(
  Workflow.phase(
    PhasedLight,
    "Powered",
    {
      Off: PhasedLight.wait("Off", { Toggle: ({ to }) => counted("switchedOn", to.On()) }),
      On: PhasedLight.wait("On", { Toggle: ({ to }) => to.Off() }).after("30 seconds", ({ to }) =>
        counted("timedOut", to.Off())
      )
    },
    (step) => step.on({ Stop: ({ to }) => to.Stopped() })
  )
)

const asyncLight = Light.implement({
  Off: Light.wait("Off", {
    Toggle: async ({ to }) => counted("switchedOn", to.On()),
    Stop: async ({ to }) => to.Stopped()
  }),
  On: Light.wait("On", { Toggle: async ({ to }) => to.Off(), Stop: async ({ to }) => to.Stopped() }).after(
    "30 seconds",
    async ({ to }) => counted("timedOut", to.Off())
  )
})

/** Being on is work that takes 30 seconds, and that `Toggle` interrupts. */
const workingLight = Light.implement({
  Off: handlers.Off,
  On: Light.task("On", ({ to }) => Effect.map(Effect.sleep(30_000), () => counted("timedOut", to.Off()))).on({
    Toggle: ({ to }) => to.Off(),
    Stop: ({ to }) => to.Stopped()
  })
})

const Setting = z.object({ level: z.number(), room: z.string() })

class Dimmer extends Workflow.define("Dimmer")
  .signal("Toggle", Setting)
  .signal("Stop", Setting)
  .state("Off", Setting, ["On", "Stopped"])
  .state("On", Setting.extend({ offAt: z.date() }), ["Off", "Stopped"])
  .exit("Stopped")
  .start("Off") {}

/** Every signal and state has a payload, from which the deadline is computed. */
const dimmer = Dimmer.implement({
  Off: Dimmer.wait("Off", {
    Toggle: ({ signal, to }) => counted("switchedOn", to.On({ ...signal, offAt: new Date(Date.now() + 30_000) })),
    Stop: ({ to }) => to.Stopped()
  }),
  On: Dimmer.wait("On", { Toggle: ({ signal, to }) => to.Off(signal), Stop: ({ to }) => to.Stopped() }).after(
    ({ payload }) => payload.offAt,
    ({ payload, to }) => counted("timedOut", to.Off({ level: 0, room: payload.room }))
  )
})

interface Handle {
  signal(command: Command): Effect.Effect<unknown, unknown>
  readonly fiber: Fiber.Fiber<unknown, unknown>
}

const drive = (fork: Effect.Effect<Handle, never, Scope.Scope>): Start<Command> =>
  Effect.map(fork, (run) => ({ send: (command) => run.signal(command), join: Fiber.join(run.fiber) }))

const forkWithEvents = Effect.tap(light.fork(undefined, { events: true }), ({ events }) =>
  Effect.forkScoped(Stream.runDrain(events), { startImmediately: true })
)

const forkWithPayloads: Start<Command> = Effect.map(dimmer.fork({ level: 0, room: "hall" }), (run) => ({
  send: (command) => {
    const setting = { level: 80, room: "hall" }
    return command === "Stop" ? run.signal("Stop", setting) : run.signal("Toggle", setting)
  },
  join: Fiber.join(run.fiber)
}))

/** Reads the snapshot after each signal, as a user interface does. */
const forkWithSnapshots: Start<Command> = Effect.map(light.fork(), (run) => ({
  send: (command) => Effect.andThen(run.signal(command), run.snapshot),
  join: Fiber.join(run.fiber)
}))

let runCount = 0

const runWithId: Start<Command> = Effect.suspend(() => {
  const id = String(runCount++)
  return Effect.map(Effect.forkScoped(light.run(undefined, { id }), { startImmediately: true }), (fiber) => ({
    send: (command) => light.signal(id, command),
    join: Fiber.join(fiber)
  }))
})

/** Uses only async functions and `sluice/promise`. A signal that is rejected ends the process. */
const runAsPromise: Start<Command> = Effect.sync(() => {
  const id = String(runCount++)
  const outcome = toPromise(asyncLight.run(undefined, { id }))
  return {
    send: (command) => Effect.sync(() => void toPromise(asyncLight.signal(id, command))),
    join: Effect.promise(() => outcome)
  }
})

const byHand = Effect.fnUntraced(function* (commands: Queue.Dequeue<Command>) {
  while ((yield* Queue.take(commands)) === "Toggle") {
    toggleCounts.switchedOn++
    const next = yield* Effect.timeoutOption(Queue.take(commands), "30 seconds")
    if (Option.isNone(next)) toggleCounts.timedOut++
    else if (next.value === "Stop") return
  }
})

const chart = createMachine({
  initial: "Off",
  on: { Stop: ".Stopped" },
  states: {
    Off: { on: { Toggle: { target: "On", actions: () => void toggleCounts.switchedOn++ } } },
    On: { on: { Toggle: "Off" }, after: { 30000: { target: "Off", actions: () => void toggleCounts.timedOut++ } } },
    Stopped: { type: "final" }
  }
})

export const toggles = {
  fork: drive(light.fork()),
  forkWithOn: drive(lightWithOn.fork()),
  forkInPhase: drive(lightInPhase.fork()),
  forkAsync: drive(asyncLight.fork()),
  forkWithWork: drive(workingLight.fork()),
  forkWithEvents: drive(forkWithEvents),
  forkWithPayloads,
  forkWithSnapshots,
  runWithId,
  runAsPromise,
  effect: startFiber(byHand),
  xstate: startActor(
    () => createActor(chart),
    (type: Command) => ({ type })
  )
}

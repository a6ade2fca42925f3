/** Tests workflows that have no exits. Their runs never end by themselves, but every other feature must still work. */
import { describe, expect, it } from "@effect/vitest"
import { Context, Duration, Effect, Exit, Fiber, Layer, Schema, Scope } from "effect"
import { HttpRouter, HttpServer } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import { TestClock } from "effect/testing"
import * as fc from "fast-check"
import { Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import * as Testing from "sluice/testing"
import { scenarios } from "sluice/testing/fast-check"

class Lamp extends Workflow.define("Lamp")
  .signal("Toggle")
  .state("Off", Schema.Void, ["On"])
  .state("On", Schema.Void, ["Off"])
  .start("Off") {}

const lamp = Lamp.implement({
  Off: Lamp.wait("Off", { Toggle: ({ to }) => to.On() }),
  On: Lamp.wait("On", { Toggle: ({ to }) => to.Off() }).after("1 hour", ({ to }) => to.Off())
})

class Bulb extends Workflow.durable("Bulb", { timeout: Infinity })
  .signal("Toggle")
  .state("Off", Schema.Void, ["On"])
  .state("On", Schema.Void, ["Off"])
  .start("Off") {}

const bulb = Bulb.implement({
  Off: Bulb.wait("Off", { Toggle: ({ to }) => to.On() }),
  On: Bulb.wait("On", { Toggle: ({ to }) => to.Off() })
})

class Fan extends Workflow.define("Fan").signal("Faster").state("Turning", Schema.Int, ["Turning"]).start("Turning") {}

const fan = Fan.implement({
  Turning: Fan.wait("Turning", { Faster: ({ payload, to }) => to.Turning(payload + 1) })
})

class Lights extends Workflow.durable("Lights", { timeout: Infinity })
  .state("Red", Schema.Void, ["Green"])
  .state("Green", Schema.Void, ["Red"])
  .start("Red") {}

const lights = Lights.implement({
  Red: ({ to }) => Effect.delay(Effect.succeed(to.Green()), "10 seconds"),
  Green: ({ to }) => to.Red.after("10 seconds")
})

describe("running workflows without terminal states", () => {
  it.effect("a background run keeps handling signals and timers until the caller's scope closes", () =>
    Effect.gen(function* () {
      const scope = yield* Scope.make()
      const panel = yield* Scope.provide(Effect.all({ lamp: lamp.fork(), fan: fan.fork(1) }), scope)
      yield* panel.lamp.signal("Toggle")
      yield* panel.fan.signal("Faster")
      yield* TestClock.adjust(1)
      expect([yield* panel.lamp.state, (yield* panel.fan.snapshot).payload]).toEqual(["On", 2])
      yield* TestClock.adjust("1 hour")
      expect(yield* panel.lamp.state).toBe("Off")
      yield* Scope.close(scope, Exit.void)
      expect((yield* panel.lamp.snapshot).status).toBe("cancelled")
      expect(panel.fan.fiber.pollUnsafe()).toBeDefined()
    })
  )

  it.effect("a run never finishes, and its result has the type `never`", () =>
    Effect.gen(function* () {
      const running: Effect.Effect<never> = lamp.run()
      const fiber = yield* Effect.forkChild(running)
      yield* TestClock.adjust("1 day")
      expect(fiber.pollUnsafe()).toBeUndefined()
      yield* Fiber.interrupt(fiber)
    })
  )

  it.effect("`Durable.cancel` ends a durable run that would otherwise continue forever", () =>
    Effect.gen(function* () {
      const id = yield* Durable.start(Bulb, undefined, { id: "hall" })
      yield* Bulb.signal(id, "Toggle")
      yield* TestClock.adjust(1)
      expect(yield* Durable.get(Bulb, id)).toMatchObject({ state: "On", status: "waiting" })
      yield* Durable.cancel(Bulb, id)
      const exit = yield* Effect.exit(Durable.wait(Bulb, id))
      expect(Exit.hasInterrupts(exit)).toBe(true)
      expect((yield* Durable.get(Bulb, id)).status).toBe("cancelled")
    }).pipe(Effect.provide(Durable.layer(bulb).pipe(Layer.provide(MemoryJournal.layer))))
  )
})

describe("tooling for workflows without terminal states", () => {
  it("Mermaid and DOT diagrams can be generated for the workflow", () => {
    expect(Diagram.mermaid(lamp)).toMatchInlineSnapshot(`
      "---
      title: "Lamp"
      ---
      flowchart TB
        to_Off((" ")):::start
        Off("Off<br/>wait: Toggle")
        On("On<br/>wait: Toggle, at most 1h")
        to_Off --> Off
        Off --> On
        On --> Off
        classDef start fill:#888,stroke:#888
      "
    `)
    expect(Diagram.dot(lamp)).toContain("On")
  })

  it("a workflow that never ends can have HTTP endpoints and a dashboard page", async ({ onTestFinished }) => {
    const api = HttpApi.make("Home").add(
      Http.group(Bulb, { path: "/lamps", endpoints: ["start", "get"], showData: true })
    )
    const routes = Layer.merge(
      HttpApiBuilder.layer(api),
      Page.layer({ workflows: [Bulb], authorize: () => true })
    ).pipe(
      Layer.provide(Http.layer(api, Bulb)),
      Layer.provide(Durable.layer(bulb)),
      Layer.provide([MemoryJournal.layer, HttpServer.layerServices])
    )
    const { dispose, handler } = HttpRouter.toWebHandler(routes, { disableLogger: true })
    onTestFinished(dispose)
    const headers = { "content-type": "application/json", host: "localhost" }
    const request = (path: string, init?: RequestInit) =>
      handler(new Request(`http://localhost${path}`, { headers, ...init }))
    await request("/lamps", { method: "POST", body: JSON.stringify({ id: "desk-lamp" }) })
    expect(await (await request("/lamps/desk-lamp")).json()).toMatchObject({ id: "desk-lamp", state: "Off" })
    expect(await (await request("/runs")).text()).toContain("desk-lamp")
  })

  it("`Testing.paths` cuts off each path at the `visits` limit", () => {
    const paths: Iterable<ReadonlyArray<"Off" | "On">> = Testing.paths(Lamp)
    expect([...paths]).toEqual([["Off", "On"]])
    expect([...Testing.paths(Lamp, { visits: 2 })]).toEqual([["Off", "On", "Off", "On"]])
    expect([...Testing.paths(Fan, { visits: 3 })]).toEqual([["Turning", "Turning", "Turning"]])
  })

  it.effect("`Testing.run` stops when the run is stuck waiting for a signal or reaches the time limit", () =>
    Effect.gen(function* () {
      const report = yield* Testing.run(lamp, undefined, { signals: [{ at: "1 minute", signal: "Toggle" }] })
      Testing.assertReport(report, { path: ["Off", "On", "Off"], stuck: "Off" })
      const driven = yield* Testing.run(lights, undefined, { limit: "1 minute" })
      expect(driven.path.length).toBeGreaterThan(5)
    })
  )

  // Each run either ends or is left waiting forever.
  it("`Testing.run` never gets stuck in a loop on randomly generated scenarios", () =>
    fc.assert(
      fc.property(scenarios(lamp), async ({ input, options }) => {
        const report = await Effect.runPromise(Testing.run(lamp, input, options))
        expect(report.stuck?.reason ?? "ended").toMatch(/^(hangs|ended)$/)
      }),
      { numRuns: 50 }
    ))

  it("`Testing.explore` evaluates the user's invariant each time a run is stuck waiting for a signal", async () => {
    const world = Testing.world({ turns: 0 })
    class Motor extends Context.Service<Motor, { readonly turn: Effect.Effect<void> }>()("Motor") {}
    class Gate extends Workflow.durable("Gate", { timeout: Infinity })
      .signal("Call")
      .state("Waiting", Schema.Void, ["Moving"])
      .state("Moving", Schema.Void, ["Waiting"])
      .start("Waiting") {}
    const gate = Gate.implement({
      Waiting: Gate.wait("Waiting", { Call: ({ to }) => to.Moving() }),
      Moving: ({ to }) => Motor.use((motor) => Effect.as(motor.turn, to.Waiting()))
    })
    const services = Layer.succeed(Motor)({
      turn: world.ask("turn", { done: (current) => Effect.sync(() => void current.turns++) })
    })
    const explore = (maxTurns: number) =>
      Testing.explore(gate, undefined, {
        world,
        services,
        signals: [{ signal: "Call" }, { signal: "Call" }],
        deaths: 0,
        invariant: ({ run, world: { turns } }) =>
          (run.state === "Waiting" && run.status === "waiting" && turns <= maxTurns) ||
          `${run.state} after ${turns} turns`
      })
    expect((await Effect.runPromise(explore(2))).ends).toBeGreaterThan(2)
    await expect(Effect.runPromise(explore(1))).rejects.toThrow("Waiting after 2 turns")
  })

  // This workflow needs no signals to keep looping.
  it("`Testing.explore` finishes when it is given a workflow that loops forever", async () => {
    const { processes } = await Effect.runPromise(
      Testing.explore(lights, undefined, { world: Testing.world({}), invariant: () => true, surprises: 1 })
    )
    expect(processes).toBeGreaterThan(0)
  })

  it.effect("`Testing.layer` can replace the workflow with a stub that never ends", () =>
    Effect.gen(function* () {
      const running = yield* Effect.forkChild(Lamp.run())
      yield* TestClock.adjust(Duration.hours(1))
      expect(running.pollUnsafe()).toBeUndefined()
    }).pipe(Effect.provide(Testing.layer(Lamp, () => Effect.never)))
  )
})

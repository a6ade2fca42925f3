/**
 * Tests journals kept in browser storage such as `localStorage`, whose runs continue where they were after a page
 * reload.
 */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { assert, describe, it, layer } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Schema, Scope, Stream } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { bundleForBrowser, Chrome, open } from "../../support/chrome.ts"
import * as chats from "../formats/chats.ts"
import { Counter, counter, Job, jobWith } from "./counter.ts"
import { Form, formWith } from "./form.ts"

/** The storage of a browser, which outlives its pages. */
class Browser {
  readonly texts = new Map<string, string>()
  /** The storage's capacity, in characters. */
  room = Number.POSITIVE_INFINITY
  /** The ids of the runs that the current page has compensated. */
  released: Array<string> = []
  private page = 0

  /** Loads a new page. The previous page gets no warning, and its writes are ignored from now on. */
  load<A, E>(program: Effect.Effect<A, E, Form | Scope.Scope>) {
    this.released = []
    const live = Durable.layer(formWith(this.released)).pipe(Layer.provide(this.journal()))
    return Effect.gen(function* () {
      // Nothing closes the scope of a page.
      const services = yield* Layer.buildWithScope(live, yield* Scope.make())
      return yield* Effect.provideContext(program, services)
    })
  }

  /** The journal of the next page. */
  journal() {
    const page = ++this.page
    const storage: MemoryJournal.TextStorage = {
      getItem: (name) => this.texts.get(name) ?? null,
      setItem: (name, text) => {
        if (page !== this.page) return
        if (text.length > this.room) throw new Error("QuotaExceededError")
        this.texts.set(name, text)
      }
    }
    return MemoryJournal.inStorage(storage, "form")
  }
}

const fork = Form.fork({ name: "" }, { id: "form" })

describe("a form workflow in browser storage", () => {
  it.effect("a run keeps its state, payload and deadline across page reloads", () =>
    Effect.gen(function* () {
      const browser = new Browser()
      yield* browser.load(
        Effect.gen(function* () {
          const run = yield* fork
          yield* run.signal("Name", "Ada")
          yield* TestClock.adjust("40 minutes")
        })
      )
      yield* browser.load(
        Effect.gen(function* () {
          const run = yield* fork
          yield* TestClock.adjust(1)
          const { payload, state, status } = yield* run.snapshot
          assert.deepStrictEqual([status, state, payload], ["waiting", "Edit", { name: "Ada" }])
          yield* run.signal("Name", "Bob")
          yield* TestClock.adjust(1)
          assert.deepStrictEqual((yield* run.snapshot).payload, { name: "Bob" })
        })
      )
      yield* browser.load(
        Effect.gen(function* () {
          const run = yield* fork
          yield* TestClock.adjust("21 minutes")
          assert.strictEqual((yield* Fiber.join(run.fiber))._tag, "Expired")
          assert.deepStrictEqual(browser.released, ["form"])
        })
      )
    }).pipe(Effect.scoped)
  )

  it.effect("a run keeps the values in its store across page reloads", () =>
    Effect.gen(function* () {
      const browser = new Browser()
      const rename = Effect.gen(function* () {
        yield* Effect.flatMap(fork, (run) => run.signal("Name", "Ada"))
        yield* TestClock.adjust(1)
      })
      yield* browser.load(rename)
      yield* browser.load(rename)
      const outcome = yield* browser.load(
        Effect.gen(function* () {
          const run = yield* fork
          yield* run.signal("Send")
          return yield* Fiber.join(run.fiber)
        })
      )
      assert.deepStrictEqual(outcome, { _tag: "Sent", payload: { name: "Ada", changes: 2 } })
    }).pipe(Effect.scoped)
  )

  it.effect("full storage rejects new runs and stalls existing runs until space is freed", () =>
    Effect.gen(function* () {
      const browser = new Browser()
      yield* browser.load(
        Effect.gen(function* () {
          const run = yield* fork
          yield* TestClock.adjust(1)
          browser.room = 0
          const refused = yield* Effect.flip(Durable.start(Form, { name: "another" }, { id: "other" }))
          assert.match(String(refused), /'form' cannot be written to the storage, which may be full.*QuotaExceeded/)
          assert.strictEqual((yield* Effect.flip(Durable.get(Form, "other")))._tag, "RunNotFound")
          // The run's timer fires, but the transition cannot be stored.
          yield* TestClock.adjust("2 hours")
          assert.strictEqual((yield* run.snapshot).state, "Edit")
          browser.room = Number.POSITIVE_INFINITY
          yield* TestClock.adjust("2 seconds")
          assert.strictEqual((yield* Fiber.join(run.fiber))._tag, "Expired")
          assert.deepStrictEqual(browser.released, ["form"])
        })
      )
    }).pipe(Effect.scoped)
  )
})

it.effect("if browser storage is full after a reload, a run resumes once space is freed", () =>
  Effect.gen(function* () {
    class Upload extends Workflow.durable("Upload", { timeout: Infinity })
      .state("Send", Schema.Void, ["Sent"])
      .exit("Sent", Schema.Void)
      .start("Send") {}
    const browser = new Browser()
    const load = (sending: Effect.Effect<void>) =>
      Effect.gen(function* () {
        const upload = Upload.implement({ Send: ({ to }) => Effect.as(sending, to.Sent()) })
        const live = Layer.provide(Durable.layer(upload), browser.journal())
        return yield* Layer.buildWithScope(live, yield* Scope.make())
      })
    const first = yield* load(Effect.never)
    yield* TestClock.adjust(1)
    yield* Effect.provideContext(Durable.start(Upload, undefined, { id: "u-1" }), first)
    yield* TestClock.adjust(1)
    browser.room = 0
    const second = yield* load(Effect.void)
    const status = Effect.map(Effect.provideContext(Durable.get(Upload, "u-1"), second), ({ status }) => status)
    yield* TestClock.adjust("1 minute")
    assert.strictEqual(yield* status, "running")
    browser.room = Number.POSITIVE_INFINITY
    yield* TestClock.adjust("2 seconds")
    assert.strictEqual(yield* status, "done")
  })
)

describe("journal data in browser storage", () => {
  // The fixture uses storage format 1.
  it.effect("a run can be resumed from data that an earlier Sluice release saved", () =>
    Effect.gen(function* () {
      const browser = new Browser()
      browser.texts.set("form", readFileSync(new URL("../formats/journals/storage-1.json", import.meta.url), "utf8"))
      const outcome = yield* browser.load(
        Effect.gen(function* () {
          const run = yield* fork
          yield* TestClock.adjust(1)
          assert.deepStrictEqual((yield* run.snapshot).payload, { name: "Ada" })
          yield* run.signal("Send")
          return yield* Fiber.join(run.fiber)
        })
      )
      assert.deepStrictEqual(outcome, { _tag: "Sent", payload: { name: "Ada", changes: 1 } })
    }).pipe(Effect.scoped)
  )

  it.effect("a client leaves an older storage format alone, and a worker upgrades it as it starts", () =>
    Effect.gen(function* () {
      const [browser, { Chat, live }] = [new Browser(), chats]
      const text = readFileSync(new URL("../formats/journals/storage-2.json", import.meta.url), "utf8")
      browser.texts.set("form", text)
      const closing = Durable.signal(Chat, "c", { signal: "Close" })
      const error = yield* Effect.flip(Effect.provide(closing, Layer.provide(Durable.client(Chat), browser.journal())))
      assert.match(error.message, /format 2, and this release of Sluice needs format 3. Open the workflow with its/)
      assert.strictEqual(browser.texts.get("form"), text)
      yield* Layer.build(Layer.provide(live, browser.journal()))
      assert.strictEqual(JSON.parse(browser.texts.get("form")!).format, 3)
    }).pipe(Effect.scoped)
  )

  it.effect("runs saved in an older storage format resume with their streams and pending signals intact", () =>
    Effect.gen(function* () {
      const { Chat, live } = chats
      const browser = new Browser()
      browser.texts.set("form", readFileSync(new URL("../formats/journals/storage-2.json", import.meta.url), "utf8"))
      yield* TestClock.setTime(Date.parse("2027-01-01"))
      const close = Effect.andThen(Durable.signal(Chat, "c", { signal: "Close" }), TestClock.adjust(1))
      const found = yield* Effect.gen(function* () {
        yield* close
        yield* close
        return yield* Effect.forEach(yield* Durable.list(Chat), ({ id }) =>
          Effect.gen(function* () {
            const entries = yield* Stream.runCollect(Durable.stream(Chat, id))
            return [
              (yield* Durable.wait(Chat, id)).payload,
              ...entries.flatMap((one) => ("payload" in one ? one.payload : []))
            ]
          })
        )
      }).pipe(Effect.provide(Layer.provide(live, browser.journal())))
      assert.deepStrictEqual(found, [
        ["again.", "again."],
        ["one two three.", "one", "two", "three."]
      ])
    })
  )

  it.effect.each(["{", "[]", "null", '{"format":1}', '{"format":99,"runs":[]}'])(
    "the journal rejects unreadable data in storage instead of overwriting it (stored text: %s)",
    (text) =>
      Effect.gen(function* () {
        const browser = new Browser()
        browser.texts.set("form", text)
        const exit = yield* Effect.exit(browser.load(fork))
        assert.isTrue(Exit.isFailure(exit))
        assert.match(
          String(exit),
          /'form' in the storage cannot be read as runs of Sluice: remove it, or choose another name/
        )
        assert.strictEqual(browser.texts.get("form"), text)
      }).pipe(Effect.scoped)
  )

  it.effect("two Layers in one browser tab see the same runs if they use the same storage key", () =>
    Effect.gen(function* () {
      const texts = new Map<string, string>()
      const storage: MemoryJournal.TextStorage = {
        getItem: (name) => texts.get(name) ?? null,
        setItem: (name, text) => void texts.set(name, text)
      }
      const forms = () => Layer.provide(Durable.layer(formWith([])), MemoryJournal.inStorage(storage, "form"))
      const outside = () => Layer.provide(Durable.client(Form), MemoryJournal.inStorage(storage, "form"))
      yield* Effect.gen(function* () {
        yield* Durable.start(Form, { name: "a" }, { id: "a" })
        yield* Effect.provide(Durable.start(Form, { name: "b" }, { id: "b" }), outside())
        assert.strictEqual((yield* Durable.list(Form)).length, 2)
      }).pipe(Effect.provide(forms()))
      const kept = yield* Effect.provide(Durable.list(Form), outside())
      assert.deepStrictEqual(
        kept.map(({ id }) => id),
        ["b", "a"]
      )
    })
  )
})

/** A storage without events and locks, whose pages all stay alive. */
class Shared {
  text: string | null = null
  room = Number.POSITIVE_INFINITY

  load(options: { keep?: { visits: number } } = {}, work: Effect.Effect<void> = Effect.void) {
    const storage: MemoryJournal.TextStorage = {
      getItem: () => this.text,
      setItem: (_, text) => {
        if (text.length > this.room) throw new Error("QuotaExceededError")
        this.text = text
      }
    }
    const live = Layer.merge(Durable.layer(counter, options), Durable.layer(jobWith(() => work)))
    return Effect.gen(function* () {
      const journal = MemoryJournal.inStorage(storage, "runs")
      const services = yield* Layer.buildWithScope(Layer.provide(live, journal), yield* Scope.make())
      yield* TestClock.adjust(1)
      return <A, E>(program: Effect.Effect<A, E, Counter | Job>) =>
        Effect.tap(Effect.provideContext(program, services), () => TestClock.adjust(10))
    })
  }
}

const count = (id = "c") => Durable.start(Counter, { total: 0, ballast: "x".repeat(10_000) }, { id })
const add = Counter.signal("c", "Add", 1)
const total = Effect.map(Durable.get(Counter, "c"), (run) => run.state === "Count" && run.payload.total)
const statusOfCounter = Effect.map(Durable.get(Counter, "c"), ({ status }) => status)

describe("pages sharing storage without Web Locks", () => {
  it.effect("two pages can both read and signal the same runs", () =>
    Effect.gen(function* () {
      const shared = new Shared()
      const [first, second] = [yield* shared.load(), yield* shared.load()]
      yield* first(count())
      yield* second(count("other"))
      for (const page of [first, second, second, first]) yield* page(add)
      assert.deepStrictEqual([yield* first(total), yield* second(total)], [4, 4])
      assert.lengthOf(yield* first(Durable.list(Counter)), 2)
    })
  )

  it.effect("a page cannot store the result of a step after another page has taken over the run", () =>
    Effect.gen(function* () {
      const shared = new Shared()
      const first = yield* shared.load({}, Effect.sleep("1 second"))
      yield* first(Durable.start(Job, undefined, { id: "j" }))
      yield* shared.load({}, Effect.never)
      yield* TestClock.adjust("1 minute")
      assert.strictEqual((yield* first(Durable.get(Job, "j"))).status, "running")
    })
  )

  it.effect("an open page does not write its cached runs back after the storage is cleared", () =>
    Effect.gen(function* () {
      const shared = new Shared()
      const page = yield* shared.load()
      yield* page(count("old"))
      shared.text = null
      yield* page(count())
      yield* page(add)
      assert.strictEqual(yield* page(total), 1)
      assert.lengthOf(yield* page(Durable.list(Counter)), 1)
    })
  )
})

describe("running out of browser storage", () => {
  it.effect("the `keep` option trims history so that a long run fits in limited storage", () =>
    Effect.gen(function* () {
      const shared = new Shared()
      shared.room = 70_000
      const page = yield* shared.load({ keep: { visits: 3 } })
      yield* page(count())
      for (let n = 0; n < 20; n++) yield* page(add)
      assert.strictEqual(yield* page(total), 20)
    })
  )

  // The `keep` option limits the history. Here the page is reloaded every two seconds.
  it.effect("frequent page reloads do not let a run's history grow without bound", () =>
    Effect.gen(function* () {
      const shared = new Shared()
      for (let n = 0; n < 5; n++) {
        const page = yield* shared.load({ keep: { visits: 3 } })
        yield* page(count())
        yield* page(add)
        yield* page(add)
        yield* TestClock.adjust("2 seconds")
        assert.isAtMost(JSON.parse(shared.text!).runs[0].visits.length, 5)
      }
    })
  )

  it.effect.each([0, 4])(
    "when storage is full, cancelling a run frees enough space for a new run (steps already stored: %i)",
    (steps) =>
      Effect.gen(function* () {
        const shared = new Shared()
        const page = yield* shared.load()
        yield* page(count())
        for (let n = 0; n < steps; n++) yield* page(add)
        shared.room = shared.text!.length + 300
        yield* page(add)
        assert.strictEqual(yield* page(total), steps)
        yield* page(Durable.cancel(Counter, "c"))
        yield* TestClock.adjust("2 seconds")
        assert.strictEqual(yield* page(statusOfCounter), "cancelled")
        yield* page(count("next"))
        assert.strictEqual((yield* page(Durable.get(Counter, "next"))).status, "waiting")
      })
  )

  // The cancellation completes once space is freed, or once it is repeated with `compensate: false`.
  it.effect.each(["room", "no compensation"])(
    "a run can be cancelled when a step's result does not fit in storage (way to finish the cancellation: %s)",
    (way) =>
      Effect.gen(function* () {
        class Booking extends Workflow.durable("Booking", { timeout: Infinity })
          .failure(CompensationFailed)
          .state("Book", Schema.Void, ["Hold"])
          .exit("Held", Schema.Void)
          .state("Hold", Schema.String, ["Held"])
          .start("Book") {}
        const browser = new Browser()
        browser.room = 10_000
        const booking = Booking.implement({
          Book: Booking.task("Book", ({ to }) => to.Hold("x".repeat(20_000))).undo(
            ({ run }) => void browser.released.push(run.id)
          ),
          Hold: ({ to }) => Effect.as(Effect.never, to.Held())
        })
        const live = Layer.provide(Durable.layer(booking), browser.journal())
        const services = yield* Layer.buildWithScope(live, yield* Scope.make())
        yield* Effect.gen(function* () {
          yield* Durable.start(Booking, undefined, { id: "b" })
          yield* TestClock.adjust("1 second")
          yield* Durable.cancel(Booking, "b")
          yield* TestClock.adjust("3 seconds")
          if (way === "room") browser.room = Number.POSITIVE_INFINITY
          else yield* Durable.cancel(Booking, "b", { compensate: false })
          yield* TestClock.adjust("3 seconds")
          assert.strictEqual((yield* Durable.get(Booking, "b")).status, "cancelled")
          assert.deepStrictEqual(browser.released, way === "room" ? ["b"] : [])
        }).pipe(Effect.provideContext(services))
      })
  )

  it.effect("a full storage never evicts a terminated run whose step is still in effect", () =>
    Effect.gen(function* () {
      class Booking extends Workflow.durable("Booking", { timeout: Infinity })
        .state("Book", Schema.String, ["Hold"])
        .state("Hold", Schema.Void, ["Held"])
        .exit("Held")
        .start("Book") {}
      const browser = new Browser()
      browser.room = 30_000
      const booking = Booking.implement({
        Book: Booking.task("Book", ({ to }) => to.Hold()).undo(() => {}),
        Hold: ({ to }) => Effect.as(Effect.never, to.Held())
      })
      const live = Layer.provide(Durable.layer(booking), browser.journal())
      const services = yield* Layer.buildWithScope(live, yield* Scope.make())
      yield* Effect.gen(function* () {
        yield* Durable.start(Booking, "", { id: "b" })
        yield* TestClock.adjust("1 second")
        yield* Durable.cancel(Booking, "b", { compensate: false })
        yield* TestClock.adjust("3 seconds")
        // Each start is a little smaller than the last, so one of them would fit in place of the cancelled run.
        for (let length = 15_000; length > 0; length -= 100)
          yield* Effect.exit(Durable.start(Booking, "x".repeat(length)))
        assert.lengthOf(yield* Durable.toUndo(Booking, "b"), 1)
      }).pipe(Effect.provideContext(services))
    })
  )

  it.effect("a run can still be cancelled when the storage is too full to accept even a small signal", () =>
    Effect.gen(function* () {
      const shared = new Shared()
      const page = yield* shared.load()
      yield* page(count())
      shared.room = shared.text!.length
      assert.match(String(yield* page(Effect.exit(add))), /may be full/)
      yield* page(Durable.cancel(Counter, "c"))
      assert.strictEqual(yield* page(statusOfCounter), "cancelled")
    })
  )
})

layer(Chrome.layer, { excludeTestServices: true })("in a real browser", (it) => {
  it.effect("a waiting run keeps its state and payload after the page is reloaded", () =>
    Effect.gen(function* () {
      const script = yield* Effect.promise(() => bundleForBrowser(fileURLToPath(new URL("tab.ts", import.meta.url))))
      assert.deepStrictEqual(script.imports, [])
      const page = yield* open("https://form.test")
      yield* Effect.promise(async () => {
        await page.route("**/*", (route) =>
          route.fulfill({ contentType: "text/html", body: `<script type="module">${script.code}</script>` })
        )
        const shows = (name: string) =>
          page.waitForFunction(
            (expected) => (globalThis as { shown?: string }).shown === expected,
            JSON.stringify(["waiting", "Edit", { name }])
          )
        await page.goto("/")
        await shows("")
        await page.evaluate(() => (globalThis as unknown as { rename: (name: string) => void }).rename("Ada"))
        await shows("Ada")
        await page.reload()
        await shows("Ada")
      })
    })
  )
})

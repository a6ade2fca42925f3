/** An application's unit tests run under jsdom, which has `localStorage` and one page, but no Web Locks. */
import { createRequire } from "node:module"
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { afterEach, vi } from "vitest"
import { Job, jobWith } from "./counter.ts"

// jsdom has no types.
const { JSDOM }: { readonly JSDOM: new (html: string, options: object) => { readonly window: Window } } = createRequire(
  import.meta.url
)("jsdom")

afterEach(() => void vi.unstubAllGlobals())

const runJob = (isSecureContext: boolean | undefined, storage: "localStorage" | "sessionStorage") => {
  const { window } = new JSDOM("", { url: "http://localhost/" })
  for (const name of ["window", "document", "navigator", "Storage", "localStorage", "sessionStorage"])
    vi.stubGlobal(name, Reflect.get(window, name))
  vi.stubGlobal("addEventListener", window.addEventListener.bind(window))
  vi.stubGlobal("isSecureContext", isSecureContext)
  const worker = Durable.layer(jobWith(() => Effect.void))
  return Effect.provide(Job.run(), Layer.provide(worker, MemoryJournal.inStorage(window[storage], "runs")))
}

it.live("`localStorage` works without Web Locks, unless the page says that it is insecure", () =>
  Effect.gen(function* () {
    yield* runJob(undefined, "localStorage")
    yield* runJob(false, "sessionStorage")
    expect(String(yield* Effect.flip(runJob(false, "localStorage")))).toContain("over HTTPS")
  })
)

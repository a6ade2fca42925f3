/** What the journal remembers for operators, senders and other processes. */
import { Cause, Effect } from "effect"
import { HttpRouter, HttpServerRequest, HttpServerResponse } from "effect/http"
import * as Durable from "sluice/durable"
import * as Page from "sluice/page"
import { encodedJournal } from "../../../../src/durable/journal/encodedJournal.ts"
import { workUntilIdle } from "../continued.ts"
import { request } from "../names/service.ts"
import { forkOf, type Situation } from "../situations/situation.ts"
import { taskNamed } from "./task.ts"

/** The runs are continued after 40 days, when retention would otherwise delete those that are done. */
const forever = { keep: { done: Infinity } }

/** Returns a run that pays, and is then done. */
const paymentNamed = (name: string) => {
  const task = taskNamed(name)
  const payment = task.Task.implement({ Work: (c) => Effect.as(request(c, "pay"), c.to.Done()) })
  /** Sends a request to the dashboard, as a POST if there is a form. */
  const visit = Effect.fnUntraced(
    function* (id: string, form?: Record<string, string>) {
      const page = yield* HttpRouter.toHttpEffect(Page.layer({ workflows: [payment], authorize: () => true }))
      const headers = { origin: "http://localhost", host: "localhost" }
      const post = form && { method: "POST", body: new URLSearchParams(form) }
      const sent = HttpServerRequest.fromWeb(new Request(`http://localhost/runs/${name}/${id}`, { headers, ...post }))
      return HttpServerResponse.toWeb(yield* Effect.provideService(page, HttpServerRequest.HttpServerRequest, sent))
    },
    Effect.scoped,
    task.client
  )
  return { ...task, payment, visit, work: workUntilIdle(Durable.layer(payment)) }
}

/** An operator has paused a run in the dashboard, and resumed it. The browser then sends the form of the pause again. */
export const repeatedForm = (name: string): Situation => {
  const { Task, client, start, visit, work } = paymentNamed(name)
  const pause = Effect.map(visit(name, { do: "pause", once: "form-1" }), ({ status }) => `status ${status}`)
  return {
    name,
    mark: "receipts of forms",
    leave: Effect.all([start, pause, work, client(Durable.resume(Task, name))]),
    resume: Effect.tap(pause, work)
  }
}

/** A run that is done has a fork, which has yet to start. */
export const unstartedFork = (name: string): Situation => {
  const { Task, client, payment, start, visit } = paymentNamed(name)
  const work = workUntilIdle(Durable.layer(payment, forever))
  const original = visit(forkOf(name).id).pipe(
    Effect.flatMap((response) => Effect.promise(() => response.text())),
    Effect.map((html) => html.replace(/<[^>]+>/g, "").match(/Forked from\s*(.+?step \d+)/)?.[1])
  )
  return {
    name,
    mark: "forked from",
    leave: Effect.all([start, work, client(Durable.fork(Task, name, forkOf(name)))]),
    resume: Effect.andThen(work, original)
  }
}

/** A service keeps its runs for 100 days. A script without `keep` must not delete them after the usual 30. */
export const longRetention = (name: string): Situation => {
  const { payment, start, work } = paymentNamed(name)
  const service = Durable.layer(payment, { keep: { done: "100 days" } })
  return { name, mark: "retention of", leave: Effect.andThen(start, workUntilIdle(service)), resume: work }
}

/** The workers have a codec, so a client without it may not start a run. */
export const requiredCodec = (name: string): Situation => {
  const { Task, client, start, work } = paymentNamed(name)
  const codec = { key: "k1", encode: (text: string) => btoa(text), decode: (text: string) => atob(text) }
  // The other situations share the journal, which therefore has no codec of its own.
  const withCodec = Effect.updateService(Durable.Journal, (journal) => encodedJournal(journal, codec))
  const startWithoutCodec = client(Durable.start(Task, undefined, { id: `${name}-plain` })).pipe(
    Effect.as("accepted"),
    Effect.catchCause((cause) => Effect.succeed(/codec/.test(Cause.pretty(cause)) ? "needs a codec" : "failed"))
  )
  return {
    name,
    mark: "codec of",
    leave: withCodec(Effect.andThen(work, start)),
    resume: Effect.tap(startWithoutCodec, withCodec(work))
  }
}

/** The handler of an operator's signal has failed, and a catch has ended the run. The operator repeats the signal. */
export const leftOverSignal = (name: string): Situation => {
  const { Task, client, start } = taskNamed(name)
  const Work = Task.wait("Work", { Pay: (c) => Effect.andThen(request(c, "book"), Effect.fail("closed")) }).catch(
    ({ to }) => to.Done()
  )
  const work = workUntilIdle(Durable.layer(Task.implement({ Work }), forever))
  const pay = client(Durable.signal(Task, name, { signal: "Pay", payload: 40, id: "mail" }))
  const report = Effect.gen(function* () {
    const [{ leftOver }, actions] = yield* client(Effect.all([Durable.get(Task, name), Durable.actions(Task, name)]))
    return [
      ...(leftOver ?? []).map(({ payload, reason, signal }) => `${signal} ${payload} is left over: ${reason}`),
      ...actions.map(({ action, by }) => `${action} by ${by}`)
    ].join(", ")
  })
  return {
    name,
    mark: "signals left over",
    leave: Effect.all([start, Effect.provideService(pay, Durable.Operator, "Ada"), work]),
    resume: Effect.andThen(Effect.andThen(pay, work), report)
  }
}

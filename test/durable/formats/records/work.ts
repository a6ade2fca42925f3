/** What a step has stored about its unfinished work. */
import { Effect, Schedule, Schema, Stream } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { workUntilIdle } from "../continued.ts"
import { changed, hang, later, refuse, request } from "../names/service.ts"
import type { Situation } from "../situations/situation.ts"
import { crashIn, shutDownIn, taskNamed } from "./task.ts"

/** A deadline's handler has failed, and the process has died in its catch. */
export const caughtHandler = (name: string): Situation => {
  const { Task, start } = taskNamed(name)
  const Work = Task.task("Work", () => Effect.never)
    .after(10, (c) => request(c, "pay").pipe(Effect.andThen(refuse), Effect.as(c.to.Done())))
    .catch((c) => request(c, `voucher for ${c.error}`).pipe(Effect.andThen(hang), Effect.as(c.to.Done())))
  const live = Durable.layer(Task.implement({ Work }))
  return { name, mark: "handler ", leave: Effect.andThen(start, crashIn(live)), resume: workUntilIdle(live) }
}

/** A guard's first attempt has failed, and a shutdown has cut off its second. */
export const guardedAttempt = (name: string): Situation => {
  const { Task, start } = taskNamed(name)
  const Work = Task.task("Work", (c) =>
    request(c, `attempt ${c.attempt}`).pipe(
      Effect.andThen(c.attempt === 1 ? Effect.fail("busy") : hang),
      Effect.as(c.to.Done())
    )
  ).guard((work) => Effect.retry(work, { schedule: Schedule.spaced(10), times: 1 }))
  const live = Durable.layer(Task.implement({ Work }), { shutdownTimeout: 0 })
  return { name, mark: "attempt", leave: Effect.andThen(start, shutDownIn(live)), resume: workUntilIdle(live) }
}

/** An item has added 40 to the total and failed, and the process has died in the next. The join's retry must take the 40 back. */
export const addedTotal = (name: string): Situation => {
  const { Task, client, start } = taskNamed(name)
  const Work = Task.forEach(
    "Work",
    () => ["refused", "slow"],
    (c) =>
      c.store
        .update("total", (total) => total + 40)
        .pipe(Effect.andThen(request(c, "pay")), Effect.andThen(c.item === "refused" ? refuse : hang)),
    { concurrency: 1 }
  )
    .journal(Schema.Void)
    .join(Join.allSettled, ({ results, to }) =>
      results.successes.length === 2 ? Effect.succeed(to.Done()) : Effect.fail("incomplete")
    )
    .retry({ times: 1, delay: 0 })
  const live = Durable.layer(Task.implement({ Work }))
  const total = Effect.map(client(Durable.get(Task, name)), ({ store }) => `the total is ${store.total}`)
  return {
    name,
    mark: "revocable changes",
    leave: Effect.andThen(start, crashIn(live)),
    resume: Effect.andThen(workUntilIdle(live), total)
  }
}

/** Work has stored a booking, and failed. That change was taken back, but the undo, which waits for a retry, reads it. */
export const undoneBooking = (name: string): Situation => {
  const { Task, start } = taskNamed(name)
  const Work = Task.task("Work", ({ store }) => Effect.andThen(store.set("booking", "b-17"), Effect.fail("no room")))
    .undo((c) => Effect.flatMap(c.store.get("booking"), (id) => Effect.andThen(request(c, `cancel ${id}`), refuse)), {
      grace: 0,
      retry: later
    })
    .catch(({ to }) => to.Done())
  const work = workUntilIdle(Durable.layer(Task.implement({ Work })))
  return { name, mark: "revocable changes", leave: Effect.andThen(start, work), resume: work }
}

/** A run has paid the first of its ids, which are stored in the short form. Its `items` function now returns others. */
export const storedIds = (name: string): Situation => {
  const { Task, start } = taskNamed(name)
  const Work = Task.forEach(
    "Work",
    () => changed<ReadonlyArray<string | number>>(["a", 17, "18"], ["z"]),
    (c) =>
      Effect.andThen(request(c, `pay ${typeof c.item} ${c.item} at ${c.index}`), c.index === 0 ? Effect.void : refuse)
  )
    .journal(Schema.Void)
    .policy((item) => item.retry(later))
    .join(Join.all, ({ to }) => to.Done())
  const work = workUntilIdle(Durable.layer(Task.implement({ Work })))
  return { name, mark: "list", leave: Effect.andThen(start, work), resume: work }
}

/** A Stream has ended, and its items wait for their retries. They hold values that JSON lacks. */
export const storedStream = (name: string): Situation => {
  const { Task, start } = taskNamed(name)
  const mailOf = (id: string) => ({ id, due: new Date(0), cents: 40n, tags: new Set(["new"]) })
  const Work = Task.forEach(
    "Work",
    () => Stream.fromIterable(changed(["a", "b"], ["z"]).map(mailOf)),
    (c) => {
      const { cents, due, tags } = c.item
      return Effect.andThen(request(c, `send ${due.getUTCFullYear()} ${cents + 2n} ${tags.has("new")}`), refuse)
    },
    { name: ({ item }) => `${changed("mail", "letter")}-${item.id}` }
  )
    .policy((item) => item.retry(later))
    .join(Join.all, ({ to }) => to.Done())
  const work = workUntilIdle(Durable.layer(Task.implement({ Work })))
  return { name, mark: "isComplete", leave: Effect.andThen(start, work), resume: work }
}

/** A deploy has swapped the durations of two reminders. The first had started with 20 days, and the other with 70. */
export const swappedTimers = (name: string): Situation => {
  const { Task, start } = taskNamed(name)
  const work = Effect.suspend(() => {
    const [first, second] = changed(["soon", "late"], ["late", "soon"])
    const Work = Task.wait("Work", { Pay: ({ to }) => to.Done() })
      .remind(first!, "20 days", (c) => Effect.as(request(c, first!), c.stay()))
      .remind(second!, "70 days", (c) => Effect.as(request(c, second!), c.stay()))
    return workUntilIdle(Durable.layer(Task.implement({ Work })))
  })
  return { name, mark: "soon", leave: Effect.andThen(start, work), resume: work }
}

/** A shutdown has come while a guard delayed the final work of a first state, so a cancellation still stops the run. */
export const unstartedFinalWork = (name: string): Situation => {
  const { Task, client, start } = taskNamed(name, true)
  const Work = Task.task("Work", (c) => Effect.as(request(c, "pay"), c.to.Done())).guard((work) =>
    Effect.andThen(hang, work)
  )
  const live = Durable.layer(Task.implement({ Work }), { shutdownTimeout: 0 })
  return {
    name,
    mark: "isUnstarted",
    leave: Effect.andThen(start, shutDownIn(live)),
    resume: Effect.andThen(client(Durable.cancel(Task, name)), workUntilIdle(live))
  }
}

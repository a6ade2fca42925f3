/** A phase's deadline passes during a delay of an hour, in real time. Only a stored wake-up time can end these runs. */

import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open, work } from "sluice/promise"
import * as z from "zod"
import { newFile } from "../../durable/files.ts"
import { newSchema, serverOfTests } from "../../durable/postgres.ts"

const server = serverOfTests()
const members = ["Task", "Wait", "Listening"] as const

class Seat extends Workflow.durable("Seat", { timeout: "1 day" })
  .signals({ Next: {}, Ping: {} })
  .state("Reserve", z.enum(members), members)
  .state("Task", z.void(), ["Booked"], { final: true })
  .state("Wait", z.void(), ["Booked"], { final: true })
  .state("Listening", z.void(), ["Booked"], { final: true })
  .exit("Booked")
  .exit("Released", z.object({ isEarly: z.boolean() }), { rollback: true })
  .phase("Holding", members, ["Released"])
  .start("Reserve") {}

/** The deadline stays ahead of the clock until the test fixes it, so it cannot pass before the delay has begun. */
const seatOf = (undone: Array<string>, fixed: ReadonlyArray<number>) =>
  Seat.implement({
    Reserve: Seat.task("Reserve", ({ payload, to }) => to[payload].after("1 hour")).undo(
      ({ input }) => void undone.push(input)
    ),
    ...Workflow.phase(
      Seat,
      "Holding",
      {
        Task: ({ to }) => to.Booked(),
        Wait: Seat.wait("Wait", { Next: ({ to }) => to.Booked() }),
        Listening: Seat.wait("Listening", { Next: ({ to }) => to.Booked() }).on({ Ping: ({ stay }) => stay() })
      },
      (step) =>
        step.after(
          () => new Date(fixed[0] ?? Date.now() + 1000),
          ({ to }) => to.Released({ isEarly: Date.now() < (fixed[0] ?? 0) })
        )
    )
  })

const codec = { encode: btoa, decode: atob }
const patiently = { timeout: 60_000 }

it.live.each(["PostgreSQL", "SQLite"])("%s releases the seats in a later process, and in calls of `work`", (database) =>
  Effect.flatMap(newFile, (filename) =>
    Effect.promise(async () => {
      const journal =
        database === "SQLite"
          ? SqliteJournal.layer({ filename, codec })
          : PostgresJournal.layer({ url: server().url, schema: newSchema(), codec })
      const options = { journal, logger: false } as const
      for (const isServerless of [false, true]) {
        const undone: Array<string> = []
        const fixed: Array<number> = []
        const seat = seatOf(undone, fixed)
        await using first = await open(seat, options)
        const ids = await Promise.all(members.map((member) => first.start(member)))
        for (const id of ids) await expect.poll(() => first.get(id), patiently).not.toMatchObject({ state: "Reserve" })
        await first.close()
        fixed.push(Date.now() + 300)

        if (isServerless) await expect.poll(() => work(seat, options).then(() => undone), patiently).toHaveLength(3)
        await using second = await open(seat, options)
        for (const id of ids) expect(await second.wait(id)).toEqual({ _tag: "Released", payload: { isEarly: false } })
        expect(undone.toSorted()).toEqual(members.toSorted())
      }
    })
  )
)

/**
 * Checks the rows of `event-order.md` about rollbacks, after a failure or at an exit that rolls back.
 */
import { Effect } from "effect"
import { Workflow } from "sluice"
import { type Boom, dieAfter, failAfter, succeedAfter } from "../../../support/runs.ts"
import { type Car, Trip, trip } from "../../../support/saga.ts"
import { holdRows } from "./table.ts"
import { begins, ends, interruptedAfter, Sub, sub, Trial, trial } from "./trial.ts"

/** The first events of every trip: two completed bookings, and the start of a third step. */
const booked = [
  '0 Flight RunStarted with "Rome"',
  '0 Flight StateEntered with "Rome"',
  "0 Flight AttemptStarted 1",
  '10 Flight TransitionTaken to Hotel with "seat Rome" in attempt 1 after 10',
  '10 Hotel StateEntered with "seat Rome"',
  "10 Hotel AttemptStarted 1",
  '20 Hotel TransitionTaken to Car with "room 7" in attempt 1 after 10',
  '20 Car StateEntered with "room 7"',
  "20 Car AttemptStarted 1"
]

/** The events of compensating the two bookings, which takes 3 milliseconds each. */
const undone = (time: number) => [
  `${time} Hotel Compensating Hotel with "room 7"`,
  `${time + 3} Hotel Compensated Hotel after 3`,
  `${time + 3} Flight Compensating Flight with "seat Rome"`,
  `${time + 6} Flight Compensated Flight after 3`
]

const inTime = { flight: () => Effect.sleep(3), hotel: () => Effect.sleep(3) }

const failingCar: Car<Boom, never> = () => failAfter(10, "car")
const failing = trip(inTime, failingCar)
const hanging = trip(inTime, () => Effect.never)

/** Fails twice, and then succeeds. */
const stubborn = () => {
  let calls = 0
  return Effect.suspend(() => (++calls < 3 ? failAfter(3, "hotel") : Effect.sleep(3)))
}

/** A parent whose last step fails after its child has reached an exit. */
const caller = Trial.implement({
  Work: Workflow.call(Sub, () => 7, { Good: ({ result, to }) => to.Next(result) }),
  Next: ({ payload, to }) => (payload === 0 ? Effect.succeed(to.Done(payload)) : failAfter(10, "next"))
})

holdRows("Rollbacks", [
  {
    what: "The current step fails, or dies with a defect",
    by: "a failure",
    visit: "Car",
    run: failing.run("Rome"),
    told: [...booked, "30 Car AttemptFailed 1 after 10: Boom", ...undone(30), "36 Car RunFinished after 36: Boom"]
  },
  {
    what: "The current step fails, or dies with a defect",
    by: "a defect",
    visit: "Car",
    run: trip(inTime, () => dieAfter(10, "car")).run("Rome"),
    told: [
      ...booked,
      '30 Car AttemptFailed 1 after 10: died of "car"',
      ...undone(30),
      '36 Car RunFinished after 36: died of "car"'
    ]
  },
  {
    what: "The run is interrupted, or times out",
    by: "the caller",
    visit: "Car",
    run: interruptedAfter(30, hanging.run("Rome")),
    told: [...booked, "30 Car AttemptInterrupted 1 after 10", ...undone(30), "36 Car RunFinished after 36: interrupted"]
  },
  {
    what: "The run is interrupted, or times out",
    by: "the run's timeout",
    visit: "Car",
    run: hanging.run("Rome", { timeout: 30 }),
    told: [...booked, "30 Car AttemptInterrupted 1 after 10", ...undone(30), "36 Car RunFinished after 36: RunTimeout"]
  },
  {
    what: "The run reaches an exit state with `rollback: true`",
    visit: "Car",
    run: trip(inTime, ({ to }) => succeedAfter(10, to.Cancelled("no car"))).run("Rome"),
    told: [
      ...booked,
      '30 Car TransitionTaken to Cancelled with "no car" in attempt 1 after 10',
      ...undone(30),
      "36 Cancelled RunFinished well after 36"
    ]
  },
  {
    what: "Each compensation fails or times out, then succeeds on a retry. These retries emit no events",
    visit: "Car",
    run: Effect.suspend(() => {
      const cancel = stubborn()
      let calls = 0
      return Trip.implement({
        Flight: Trip.task("Flight", ({ payload, to }) => succeedAfter(10, to.Hotel(`seat ${payload}`))).undo(
          () => (++calls === 1 ? Effect.never : Effect.sleep(3)),
          { retry: { times: 1 }, timeout: 50 }
        ),
        Hotel: Trip.task("Hotel", ({ to }) => succeedAfter(10, to.Car("room 7"))).undo(() => cancel, {
          retry: { times: 2 }
        }),
        Car: failingCar
      }).run("Rome")
    }),
    told: [
      ...booked,
      "30 Car AttemptFailed 1 after 10: Boom",
      '30 Hotel Compensating Hotel with "room 7"',
      "39 Hotel Compensated Hotel after 9",
      '39 Flight Compensating Flight with "seat Rome"',
      "92 Flight Compensated Flight after 53",
      "92 Car RunFinished after 92: Boom"
    ]
  },
  {
    what: "Undoing `Hotel` fails, but the rollback continues with `Flight`",
    visit: "Car",
    run: trip({ ...inTime, hotel: () => failAfter(3, "hotel") }, failingCar).run("Rome"),
    told: [
      ...booked,
      "30 Car AttemptFailed 1 after 10: Boom",
      '30 Hotel Compensating Hotel with "room 7"',
      "33 Hotel CompensationFailed Hotel after 3: Boom",
      '33 Flight Compensating Flight with "seat Rome"',
      "36 Flight Compensated Flight after 3",
      "36 Car RunFinished after 36: CompensationFailed"
    ]
  },
  {
    what: "The rollback times out while undoing `Hotel`, so it never gets to `Flight`",
    visit: "Car",
    run: trip({ ...inTime, hotel: () => Effect.never }, failingCar).run("Rome", {
      compensationTimeout: 50
    }),
    told: [
      ...booked,
      "30 Car AttemptFailed 1 after 10: Boom",
      '30 Hotel Compensating Hotel with "room 7"',
      "80 Hotel CompensationFailed Hotel after 50: interrupted",
      "80 Car RunFinished after 80: CompensationFailed"
    ]
  },
  {
    what: "State `Work` times out, and its unfinished work is undone. A `.catch` then returns a transition",
    run: trial(
      Trial.task("Work", ({ to }) => succeedAfter(10, to.Next("in time")))
        .undo(() => Effect.sleep(3), { grace: 0 })
        .timeout("5 millis")
        .catch(({ to }) => to.Next("late"))
    ),
    told: [
      ...begins,
      "0 Work AttemptStarted 1",
      "5 Work AttemptInterrupted 1 after 5",
      '5 Work Compensating Work with "x"',
      "8 Work Compensated Work after 3",
      '8 Work TransitionTaken to Next with "late" in attempt 1 after 8',
      ...ends(8, '"late"')
    ]
  },

  {
    what: "Step `Work` runs the child workflow `Sub`, and a later step fails. Sluice undoes the child's step `One`",
    visit: "Next",
    run: Effect.provide(
      caller.run("x", { id: "1" }),
      sub((to) => succeedAfter(10, to.Good(8)))
    ),
    told: [
      '0 Work RunStarted with "x"',
      '0 Work StateEntered with "x"',
      "0 Work AttemptStarted 1",
      "0 One RunStarted with 7, called by Trial 1 Work",
      "0 One StateEntered with 7",
      "0 One AttemptStarted 1",
      "10 One TransitionTaken to Good with 8 in attempt 1 after 10",
      "10 Good RunFinished well after 10",
      "10 Work TransitionTaken to Next with 8 in attempt 1 after 10",
      "10 Next StateEntered with 8",
      "10 Next AttemptStarted 1",
      "20 Next AttemptFailed 1 after 10: Boom",
      "20 One Compensating One with 8",
      "23 One Compensated One after 3",
      "23 Next RunFinished after 23: Boom"
    ]
  }
])

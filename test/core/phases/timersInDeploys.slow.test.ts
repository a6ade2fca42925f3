/**
 * Deploys other timers while a run waits. In "r|DO", the letters before the bar are the state's own timers, and each one
 * after it is the deadline of a phase. A small letter is a reminder, and a capital ends the run.
 */
import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { compare } from "../../operate/deploy/compare.ts"
import { durable, type LooseHandler, phase, untyped } from "../../support/loose.ts"
import { type Context, dateAt, drive, minute, minutesOf, type Program, type Script } from "./driver.ts"

/** The payload and the input are 30. */
const limits: Record<string, number | ((context: Context) => unknown)> = {
  q: ({ payload }) => dateAt(payload - 25),
  r: ({ payload }) => dateAt(payload - 20),
  s: ({ payload }) => dateAt(payload - 5),
  d: ({ payload }) => dateAt(payload),
  D: ({ payload }) => dateAt(payload),
  E: ({ payload }) => dateAt(payload + 10),
  O: ({ input }) => dateAt(input + 20),
  // A computed duration, a date from the clock, and a constant.
  m: ({ payload }) => (payload - 20) * minute,
  c: (context) => dateAt(minutesOf(context) + 10),
  k: 10 * minute
}

const isReminder = (letter: string): boolean => letter === letter.toLowerCase()

const offerOf = (timers: string, log: Array<string> = [], limitOf = (letter: string) => limits[letter]): Program => {
  const [own = [], phases = []] = timers.split("|").map((letters) => [...letters])
  const states = durable("Offer")
    .signals({ Accept: {}, Fail: {}, Ping: {} })
    .state("Open", Schema.Finite, ["Over"])
    .exit("Over", Schema.Void)
  const Offer = phases.reduce((builder, letter) => builder.phase(letter, ["Open"], ["Over"]), states).start("Open")
  const withTimer = (step: LooseHandler, letter: string) => {
    const then = (context: Context) => {
      log.push(`${letter} ${minutesOf(context)}`)
      return isReminder(letter) ? context.stay() : context.to.Over!()
    }
    return isReminder(letter) ? step.remind(letter, limitOf(letter), then) : step.after(limitOf(letter), then)
  }
  const wait = Offer.wait("Open", {
    Accept: ({ to }: Context) => to.Over!(),
    Ping: ({ stay }: Context) => stay(),
    Fail: (context: Context) => (minutesOf(context) < 9 ? Effect.fail("down") : context.stay())
  })
  const handlers = phases.reduce((inner, letter) => phase(Offer, letter, inner, (step) => withTimer(step, letter)), {
    Open: own.reduce(withTimer, wait)
  } as Record<string, LooseHandler>)
  const policy = (step: LooseHandler) => step.retry({ times: 1, delay: "5 minutes" })
  return { definition: Offer, workflow: Offer.implement(handlers, { policy }) }
}

const deploy = async (before: string, after: string, minutes: number, earlier: Script = []): Promise<string> => {
  const log: Array<string> = []
  const script: Script = [...earlier, [minutes, offerOf(after, log)], [minutes + 1, "Ping"]]
  return (await drive("a journal", offerOf(before, log), log, { input: 30, script })).join(", ")
}

const timerProblems = (before: Program, after: Program) =>
  JSON.stringify(compare(untyped(before.workflow), untyped(after.workflow))).includes("may be reminded twice")

describe("a waiting run", () => {
  it.each([
    ["r|D", "r|DO", "r 10, D 30"],
    ["r|", "r|D", "r 10, D 30"],
    ["m|", "m|D", "m 10, D 30"],
    ["k|D", "k|DO", "k 10, D 30"],
    ["Dr|", "r|D", "r 10, D 30"],
    ["Dm|", "m|D", "m 10, D 30"],
    ["rD|", "r|D", "r 10, D 30"],
    ["Dqr|", "qr|D", "q 5, r 10, D 30"],
    ["Dr|", "r|DO", "r 10, D 30"],
    ["r|OD", "r|DO", "r 10, D 30"],
    ["|D", "s|D", "s 25, D 30"]
  ])("keeps each timer with its handler from %s to %s, and the check passes", async (before, after, expected) => {
    for (const minutes of [7, 20]) expect(await deploy(before, after, minutes)).toBe(expected)
    expect(timerProblems(offerOf(before), offerOf(after))).toBe(false)
  })

  it.each([
    ["c|", "c|D", "c 10, D 30"],
    ["r|D", "|D", "r 10, D 30"],
    ["r|DO", "r|O", "r 10, O 50"],
    ["r|D", "rs|D", "r 10, s 25, D 30"],
    ["r|", "|DO", "r 10, D 30"],
    ["k|", "|D", "k 10, D 30"]
  ])("neither blocks nor repeats a reminder that it has sent, from %s to %s", async (before, after, expected) => {
    expect(await deploy(before, after, 20)).toBe(expected)
  })

  it("recognizes a wait's own deadline between two attempts, when it has no date", async () => {
    expect(await deploy("Dr|", "r|D", 7, [[5, "Fail"]])).toBe("r 10, D 30")
  })

  it("sends only the added one of two reminders at computed dates, and the check passes", async () => {
    expect(await deploy("r|D", "qr|D", 20)).toBe("r 10, q 20, D 30")
    expect(timerProblems(offerOf("r|D"), offerOf("qr|D"))).toBe(false)
  })

  it("keeps the dates of its timers if only their functions change", async () => {
    const log: Array<string> = []
    const later = offerOf("rD|", log, (letter) => (letter === "r" ? limits.s : limits.E))
    const script: Script = [
      [7, later],
      [8, "Ping"]
    ]
    expect(await drive("a journal", offerOf("rD|", log), log, { input: 30, script })).toEqual(["r 10", "D 30"])
  })

  it("takes a reminder with another name for a new one, and the check fails", async () => {
    expect(await deploy("r|D", "s|D", 20)).toBe("r 10, s 25, D 30")
    expect(timerProblems(offerOf("r|D"), offerOf("s|D"))).toBe(true)
  })
})

describe.each(["cF|", "cF|O"])("without a deploy, the timers of %s", (timers) => {
  const driveOffer = async (limit: (context: Context) => unknown, script: Script) => {
    const log: Array<string> = []
    const own = { c: (context: Context) => dateAt((Math.floor(minutesOf(context) / 10) + 1) * 10), F: limit }
    const offer = offerOf(timers, log, (letter) => ({ ...limits, ...own })[letter])
    return drive("a journal", offer, log, { input: 30, script })
  }

  it("keep their places if a pause moves one to the date that the other's function returns", async () => {
    const script: Script = [
      [15, "pause"],
      [25, "resume"],
      [35, "Ping"]
    ]
    expect(await driveOffer(() => "30 minutes", script)).toEqual(["c 10", "F 40"])
  })

  it("keep their places if a setting changes", async () => {
    const closingTimes = [30]
    const script: Script = [
      [25, () => void closingTimes.unshift(20)],
      [25, "Ping"]
    ]
    expect(await driveOffer(() => dateAt(closingTimes[0]!), script)).toEqual(["c 10", "F 30"])
  })
})

it.each(["rD|", "rD|O"])(
  "the functions of a state's own timers are called once, however often a run of %s is loaded",
  async (timers) => {
    const log: Array<string> = []
    const asking = (letter: string) => () => {
      log.push("asked")
      return dateAt(letter === "r" ? 10 : 30)
    }
    const offer = offerOf(timers, log, (letter) => (letter === "O" ? limits.O : asking(letter)))
    const script: Script = [
      [1, "Ping"],
      [20, "restart"],
      [21, "Ping"]
    ]
    expect(await drive("a journal", offer, log, { input: 30, script })).toEqual(["asked", "asked", "r 10", "D 30"])
  }
)

/** Executes one of the simulator's scenarios, with the in-memory journal. */
import { Context, Effect } from "effect"
import * as Durable from "sluice/durable"
import { generate } from "../../simulator/life/generate.ts"
import type { Life } from "../../simulator/life/Life.ts"
import { simulate } from "../../simulator/play.ts"
import { shared } from "../../simulator/world/Storage.ts"
import { type Judged, Recording } from "./Recording.ts"

const lifeOf = (name: string): Life => {
  const argument = name.slice("--life ".length)
  return /^\d+$/.test(argument) ? generate(Number(argument)) : JSON.parse(argument.slice(1, -1))
}

/** `name` holds the arguments with which `npm run simulate` replays the scenario, such as `--life 7`. */
export const playLife = async (name: string): Promise<Judged> => {
  const recording = new Recording()
  const journal = recording.journal(["create", "commit", "revise", "send"])
  const storage = { journals: shared(Context.make(Durable.Journal, journal)) }
  const { trace, violation } = await simulate(lifeOf(name), () => Effect.succeed(storage), { suffix: 0 })
  // Keep only the time of each warning, so that rewording one changes no hash.
  recording.note(
    "warnings",
    trace.flatMap((line) => /^ *[\d.]+ (Warn|Error):/.exec(line)?.[0] ?? [])
  )
  return {
    ...recording.withKeys(trace.filter((line) => /^ *[\d.]+ (pay|refund) /.test(line))),
    breaches: violation === undefined ? [] : [`${violation.law}: ${violation.detail}`]
  }
}

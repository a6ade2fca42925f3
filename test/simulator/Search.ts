/** Plays lives, shrinks those that fail, and groups them by their signatures. */
import { Array } from "effect"
import { type Choices, generate } from "./life/generate.ts"
import type { Life } from "./life/Life.ts"
import { featuresOf, shrink } from "./life/shrink.ts"
import { play } from "./play.ts"
import { row, someSeeds } from "./rows.ts"
import type { Storages } from "./world/storages.ts"

/** Failing lives with one signature: the law, and the features of the shrunk life. One cause may have several signatures. */
export interface Finding {
  readonly seed: number
  readonly law: string
  readonly features: ReadonlyArray<string>
  readonly life: Life
  count: number
}

export const describeFinding = ({ law, life, seed }: Finding): string =>
  `seed ${seed}: ${law}\n  npm run simulate -- --life '${JSON.stringify(life)}'`

/** Lines of traces after which a life stays as large as it is. One that never rests would take up the whole search. */
const mostLinesToShrink = 30_000

export class Search {
  readonly findings: Array<Finding> = []
  /** The journal of each life. */
  readonly journals: Array<string> = []
  /** The reason of each life that has ended blocked. */
  readonly blocked: Array<string> = []
  /** The lives whose only violations were announced by a warning, each with the first law. */
  readonly warned: Array<{ readonly seed: number; readonly law: string }> = []
  payments = 0
  private readonly storages: Storages
  private readonly choices: Choices

  constructor(storages: Storages, choices: Choices = {}) {
    this.storages = storages
    this.choices = choices
  }

  /** Plays the life of a seed. Returns a finding if its signature is new. */
  async try(seed: number): Promise<Finding | undefined> {
    const life = generate(seed, this.choices)
    const { blocked, payments, violation, warnedOf } = await play(life, this.storages)
    this.journals.push(life.noJournal ? "none" : (life.database ?? "memory"))
    this.payments += payments
    if (blocked !== undefined) this.blocked.push(blocked)
    if (violation === undefined && warnedOf[0]) this.warned.push({ seed, law: warnedOf[0].law })
    if (violation === undefined) return undefined
    const { law } = violation
    let lines = 0
    const fails = async (smaller: Life) => {
      if (lines > mostLinesToShrink) return false
      const { trace, violation } = await play(smaller, this.storages)
      lines += trace.length
      return violation?.law === law
    }
    // To shrink takes about a hundred lives. A life with all features of a known signature is counted there without that.
    const small = this.known(law, life) ? life : await shrink(life, fails, this.choices.without)
    const known = this.known(law, small)
    if (known === undefined) this.findings.push({ seed, law, features: featuresOf(small), life: small, count: 1 })
    else known.count++
    return known ? undefined : this.findings.at(-1)
  }

  get summary(): string {
    const { blocked, findings, journals, payments, warned } = this
    const failing = findings.reduce((sum, { count }) => sum + count, 0)
    const reasons = blocked.map((reason) =>
      reason
        .replace(/'[^']*'|"[^"]*"/g, "…")
        .replace(/\d+/g, "n")
        .slice(0, 140)
    )
    return [
      `${journals.length} lives (${tally(journals)
        .map(([name, count]) => `${count} ${name}`)
        .join(", ")}), ${payments} payments`,
      `${failing} with a silent fault, in ${findings.length} signatures`,
      ...findings
        .toSorted((one, other) => one.law.localeCompare(other.law))
        .map(({ count, features, law }) => row(count, `${law}: ${features.join(" ")}`)),
      `${warned.length} wrong with a warning`,
      ...Object.entries(Array.groupBy(warned, ({ law }) => law)).map(([law, lives]) =>
        row(lives.length, `${law} ${someSeeds(lives.map(({ seed }) => seed))}`)
      ),
      `${blocked.length} ended blocked (${((100 * blocked.length) / journals.length).toFixed(1)} %)`,
      ...tally(reasons)
        .slice(0, 5)
        .map(([reason, count]) => row(count, reason))
    ].join("\n")
  }

  private known(law: string, life: Life): Finding | undefined {
    const has = featuresOf(life)
    return this.findings.find((finding) => finding.law === law && finding.features.every((name) => has.includes(name)))
  }
}

/** Counts equal texts, the commonest first. */
const tally = (texts: ReadonlyArray<string>) =>
  Object.entries(Array.groupBy(texts, String))
    .map(([text, { length }]) => [text, length] as const)
    .sort(([, one], [, other]) => other - one)

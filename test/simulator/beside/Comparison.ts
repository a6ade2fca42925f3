/** Runs the same scenarios on an earlier release (`there`) and on this build (`here`), and counts the differences. */
import { type Choices, generate } from "../life/generate.ts"
import type { Life } from "../life/Life.ts"
import { row, someSeeds } from "../rows.ts"
import { type Change, changeOf, isRegression, kinds, type Result } from "./change.ts"

export type Player = (life: Life) => Promise<Result>

export class Comparison {
  readonly changes: Array<Change & { readonly seed: number }> = []
  private readonly there: Player
  private readonly here: Player
  private readonly choices: Choices

  constructor(there: Player, here: Player, choices: Choices = {}) {
    this.there = there
    this.here = here
    this.choices = choices
  }

  async try(seed: number): Promise<Change> {
    const life = generate(seed, this.choices)
    const change = changeOf(...(await Promise.all([this.there(life), this.here(life)])), life)
    this.changes.push({ ...change, seed })
    return change
  }

  get passes(): boolean {
    return !this.changes.some(isRegression)
  }

  get summary(): string {
    const rows = kinds.map((kind) => {
      const seeds = this.changes.filter((change) => change.kind === kind).map(({ seed }) => seed)
      return row(seeds.length, seeds.length === 0 || kind === "right on both" ? kind : `${kind} ${someSeeds(seeds)}`)
    })
    return [`${this.changes.length} lives`, ...rows].join("\n")
  }
}

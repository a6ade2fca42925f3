/** Compares the verdict of `sluice check --against` with what each deploy does to real runs. */
import { expect, it } from "vitest"
import { isLong } from "../../../support/long.ts"
import { applicationChanges, deployApplication } from "./applicationDeploys.ts"
import { type Outcome, verdictOf } from "./Deploy.ts"
import { graphChanges } from "./graphChanges.ts"
import { deployGraphs } from "./graphDeploys.ts"
import { schemaCases } from "./schemaChanges.ts"
import { deploySchemas } from "./schemaDeploys.ts"
import { falseAlarms, misses } from "./wrongVerdicts.ts"

const deploys = new Map<string, () => Promise<Outcome>>([
  ...graphChanges.map(([name, before, after]) => [`graph | ${name}`, () => deployGraphs(before, after)] as const),
  ...[...schemaCases()].map(([name, change]) => [name, () => deploySchemas(change)] as const),
  ...[...applicationChanges.keys()].map((name) => [name, () => deployApplication(name)] as const)
])

const [knownMisses, knownFalseAlarms] = [Object.values(misses).flat(), Object.values(falseAlarms).flat()]

it.each([...deploys.keys()].filter((_, n) => isLong || n % 13 === 0))(
  "the verdict agrees with the real runs, unless a cause is listed: %s",
  async (name) => {
    const { check, harms } = await deploys.get(name)!()
    const verdict = verdictOf(check)
    const evidence = [...harms, check.stdout, check.stderr].join("\n")
    // A crash of the CLI exits with 1 too, but prints no report.
    expect(check.stdout, evidence).toContain("Order, version 1 of ")
    expect(
      { isMiss: harms.length > 0 && verdict === "silent", isFalseAlarm: harms.length === 0 && verdict === "fails" },
      evidence
    ).toEqual({ isMiss: knownMisses.includes(name), isFalseAlarm: knownFalseAlarms.includes(name) })
  }
)

it("every listed miss and false alarm is a deploy of the matrix", () => {
  expect([...knownMisses, ...knownFalseAlarms].filter((name) => !deploys.has(name))).toEqual([])
})

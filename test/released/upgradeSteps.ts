/**
 * The changelog's steps that the programs of the last release need. Only a break that the changelog lists may be applied
 * here. Empty the list after you have taken a new snapshot.
 */
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"

interface UpgradeStep {
  /** The step's heading in CHANGELOG.md. */
  readonly heading: string
  /** A glob pattern within the snapshot. */
  readonly files: string
  readonly before: RegExp
  readonly after: string
}

export const upgradeSteps: ReadonlyArray<UpgradeStep> = [
  {
    heading: "A journal accepts only `Workflow.durable`",
    files:
      "docs/{src-durable-*,src-operate-{cloudflare,http,page}-*,src-promise-{open,work}-*,src-guard-sharedRate-*,src-testing-{crashes,explore,runDurable}-*,README-154,docs-coming-from-effect-workflow-18}.ts",
    before: /Workflow\.define\(("\w+")(?:, \{ (version: \d+) \})?\)/g,
    after: "Workflow.durable($1, { timeout: Infinity, $2 })"
  },
  {
    heading: "An API needs `endpoints`, and a dashboard needs `authorize`",
    files: "{docs,examples}/**/*.ts",
    before: /\bpage: "\/runs"|Page\.layer\(\{ path: "\/runs"/g,
    after: "$&, authorize: () => true"
  },
  {
    heading: "A durable job with an `input` function needs `missed` and `overlap`",
    files: "docs/docs-production-cron-*.ts",
    before: /Scheduler\.job\(Report, \{/g,
    after: '$& missed: "all", overlap: "queue",'
  },
  {
    heading: "`.undo` replaces `.compensate`",
    files: "docs/{docs-coming-from-effect-workflow,src-testing-scenarios}-*.ts",
    before: /\.compensate\(\{ \w+: \(\{ payload \}\) => (.*)\bpayload\b(.*) \}\)/g,
    after: ".undo(({ result }) => result && $1result.payload$2, { grace: 0, retry: { times: 0 } })"
  },
  {
    heading: "A handle has `events` only if you ask for them",
    files: "{docs/src-{core-builder-Builder,observe-timeline-index}-*,examples/ad-exchange/program}.ts",
    before: /\.fork\(("Ada"|question|request)\)/g,
    after: ".fork($1, { events: true })"
  },
  {
    heading: "A handle has `events` only if you ask for them",
    files: "examples/connection/connection.ts",
    before: /\.fork\(\)/g,
    after: ".fork(undefined, { events: true })"
  },
  {
    heading: "A handle has `events` only if you ask for them",
    files: "examples/order-fulfilment/fulfilment.ts",
    before: /\.fork\(request, \{/g,
    after: "$& events: true,"
  },
  {
    heading: "An `.after` that stays is now `.remind`",
    files: "{docs/docs-guide-*,examples/connection/connection}.ts",
    before: /\.after\(("1 day"|heartbeat), (?=(?:async |function\* )?\(\{ [^}]*\bstay\b)/g,
    after: '.remind("nudge", $1, '
  }
]

export const applyUpgradeSteps = (project: string): void => {
  for (const { after, before, files } of upgradeSteps)
    for (const file of globSync(files, { cwd: project }).map((file) => join(project, file)))
      writeFileSync(file, readFileSync(file, "utf8").replace(before, after))
}

import type { KnipConfig } from "knip"
import tools from "./test/tools/package.json" with { type: "json" }

/** No source file imports these tools: they are commands, types, peers of other tools, or paths in compiler settings. */
const usedOutOfSight = [
  "@arethetypeswrong/cli",
  "@biomejs/biome",
  "@opentelemetry/resources",
  "@opentelemetry/sdk-trace",
  "@types/pg",
  "@types/react",
  "@types/react-dom",
  "effect-oldest",
  "knip",
  "publint",
  "sql-pg-oldest"
]

export default {
  workspaces: {
    ".": {
      entry: [
        "src/*.ts",
        "src/**/index.ts",
        "src/testing/fastCheck.ts",
        "src/durable/backends/postgres/PostgresJournal.ts",
        "src/durable/backends/sqlite/SqliteJournal.ts",
        "src/operate/cli/main.ts",
        "src/operate/cloudflare/ObjectJournal.ts",
        "examples/*/{main,*.published}.ts",
        "examples/cloudflare-orders/worker.ts",
        "examples/plain-orders/shop.ts",
        "test/examples/supportServer.ts",
        "bench/*.ts",
        "bench/{drivenMachines,survey}/process.ts",
        "docs/playground/examples/*.ts",
        "docs/site/.vitepress/{config,theme/index}.ts",
        "docs/playground/site/{compiler,page,runner}.ts",
        "bench/promises/{byHand,dbos,process,sender,sluice}.ts",
        "test-d/*.test-d.ts",
        "test/types/{cases,renamed,right,program}/*.ts",
        "test/types/matrix/{compatible,fixture}.ts",
        "test/types/chains/fixture.ts",
        "test/support/*.mjs",
        "test/support/ProgressReporter.ts",
        "test/types/genericHelpers.ts",
        "test/released/take.ts",
        "test/durable/journalProcess.ts",
        "test/durable/versions/addedStateProcess.ts",
        "test/durable/worker/shutdown/shopProcess.ts",
        "test/durable/backends/{opener,tab}.ts",
        "test/durable/backends/cloudflare/{contractKit,contractWorker,lawsJournals,lawsWorker}.ts",
        "test/durable/backends/cloudflare/{blocks,chats,durable,large,parcels,rate,readers,shop,sizes,tenants,traced,transfers}.ts",
        "test/durable/backends/streams/{largeObject,object,owner}.ts",
        "test/durable/formats/{leave,leaveFolder,object,write,writeTexts}.ts",
        "test/durable/formats/*/runs.ts",
        "test/durable/formats/inFlight/old/*.js",
        "test/durable/formats/upgrade/shop.js",
        "test/durable/formats/lockOut/{object,process,tab}.ts",
        "test/durable/worker/{shutdown/blockingWorker,queues/limits/program}.ts",
        "test/durable/torture/worker.ts",
        "test/simulator/planted/player.ts",
        "test/environments/{library,shop,underJest}.ts",
        "test/operate/memory/operator.ts",
        "test/install/leave.ts"
      ],
      project: [
        "src/**/*.ts",
        "examples/**/*.ts",
        "!examples/workflow-library/**",
        "bench/**/*.ts",
        "docs/{patterns,playground}/**/*.ts",
        "test/**/*.{ts,mjs}",
        "test-d/**/*.ts"
      ]
    }
  },
  ignoreExportsUsedInFile: true,
  // Knip would report the tools as unlisted, because it expects them to be used only inside their workspace. It still
  // reports a tool that nothing uses, as a hint that this list has a needless entry.
  ignoreWorkspaces: ["test/tools"],
  treatConfigHintsAsErrors: true,
  vitest: true,
  ignoreDependencies: [
    ...Object.keys(tools.devDependencies).filter((name) => !usedOutOfSight.includes(name)),
    "@codemirror/.+",
    "@lezer/highlight",
    "minisearch",
    "vitepress",
    "vue"
  ],
  ignoreBinaries: ["biome", "knip", "vitest"],
  ignoreIssues: {
    "examples/order-fulfilment/{selling,shipping}.ts": ["exports"]
  }
} satisfies KnipConfig

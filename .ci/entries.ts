/** Entry points of the package, by the names that users import. `package.json` exports only the names in this file, and itself. */

/** The entry points, each with its source. */
export const entries = {
  sluice: "src/index.ts",
  "sluice/diagram": "src/diagram.ts",
  "sluice/durable": "src/durable.ts",
  "sluice/durable/memory": "src/durable/journals/memory.ts",
  "sluice/durable/postgres": "src/durable/journals/postgres/PostgresJournal.ts",
  "sluice/durable/sqlite": "src/durable/journals/sqlite/SqliteJournal.ts",
  "sluice/guard": "src/guard.ts",
  "sluice/http": "src/http.ts",
  "sluice/metrics": "src/metrics.ts",
  "sluice/observer": "src/observer.ts",
  "sluice/page": "src/page.ts",
  "sluice/scheduler": "src/scheduler.ts",
  "sluice/testing": "src/testing.ts",
  "sluice/testing/fast-check": "src/testing/fastCheck.ts",
  "sluice/timeline": "src/timeline.ts",
  "sluice/types": "src/types.ts"
} as const

/** Names that compilers wrote into the declaration files of users before `sluice/types` existed. They are exported only for such files. */
export const forOldDeclarations = [
  "sluice/definition/Definition",
  "sluice/handler/Context",
  "sluice/handler/Handler",
  "sluice/store/Store",
  "sluice/types/*",
  "sluice/types/DurableOptions",
  "sluice/types/DurableRun",
  "sluice/types/HttpGroup",
  "sluice/workflow/Implementation",
  "sluice/workflow/RunHandle"
]

/** Older names of modules, each with the present one. */
export const oldNames = {
  "sluice/Diagram": "sluice/diagram",
  "sluice/Errors": "sluice",
  "sluice/Event": "sluice/types",
  "sluice/Guard": "sluice/guard",
  "sluice/Join": "sluice",
  "sluice/Metrics": "sluice/metrics",
  "sluice/Observer": "sluice/observer",
  "sluice/Scheduler": "sluice/scheduler",
  "sluice/Timeline": "sluice/timeline",
  "sluice/Workflow": "sluice"
} as const

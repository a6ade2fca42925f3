import { availableParallelism } from "node:os"
import { defineConfig } from "vitest/config"
import { BaseSequencer, type TestSpecification } from "vitest/node"

/** Tests of the package as its users have it: they need it packed. */
const packaged = [
  "test/install/**/*.test.ts",
  "test/package/package.test.ts",
  "test/released/**/*.test.ts",
  "test/types/**/*.test.ts",
  "test/operate/cli/**/*.test.ts"
]

/** Tests that need no build, and start no server, process, browser or compiler. A suffix marks the others in these folders. */
export const quick = [
  "test/{core,guard,observe,promise,scheduler,support,testing}/**/!(*.slow|*.long|*.shared|*.system|*.linux).test.ts",
  "test/durable/{client,encoding,journal,versions,worker}/**/!(*.slow|*.long|*.shared|*.system|*.linux).test.ts"
]

const { SLUICE_LONG, SLUICE_TESTS } = process.env

/** The suffix of a file decides which command runs it: see docs/contributing.md. */
const leftOut = [
  ...(SLUICE_LONG === "true" ? [] : ["test/**/*.long.test.ts"]),
  ...(process.platform === "linux" ? [] : ["test/**/*.linux.test.ts"]),
  ...(SLUICE_TESTS === "local" ? ["test/**/*.{slow,system,linux}.test.ts"] : []),
  ...(SLUICE_TESTS === "system" ? ["test/**/!(*.slow|*.shared|*.system|*.linux).test.ts"] : [])
]

/** Short files whose tests take long, most of it because they start other programs or wait for them. */
const long =
  /\/(torture|crashes|postgres-(lostConnections|failover|pooler)|proxy|browser|manual|onboarding|explorer|laws|simulator|property)(\.\w+)?\.test\.ts$/

/** Begins with what takes long, so that none of it is left alone at the end. Those of the package come first: one of them installs it. */
class LongestFirst extends BaseSequencer {
  override async sort(files: Array<TestSpecification>): Promise<Array<TestSpecification>> {
    const rankOf = ({ moduleId, project }: TestSpecification) =>
      // Changing from one project to another replaces a worker, so the quick files stay together.
      project.name === "package" ? 0 : project.name === "library" && long.test(moduleId) ? 1 : 2
    return (await super.sort(files)).sort((one, other) => rankOf(one) - rankOf(other))
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    setupFiles: "test/support/seeds.ts",
    // Node loads everything itself, which is faster by a quarter than what Vite makes of it.
    experimental: { viteModuleRunner: false },
    execArgv: [
      ...["--import", "./test/support/register.mjs"],
      // Every core has a worker: the threads of a garbage collector would only be in the way of the others.
      "--single-threaded-gc",
      // Random tests make a lot of garbage. With room for it, in MiB, it is collected less often.
      ...["--min-semi-space-size=64", "--max-semi-space-size=64"]
    ],
    // Nothing here is to be done by a time: the limit is for what hangs, on however busy a machine.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    // Effect and the library are loaded once a worker, not once a file.
    isolate: false,
    // Some tests wait for other programs, and leave their core to others. Few do in `npm test`, and each extra worker
    // spends seconds on loading and compiling the library.
    maxWorkers: availableParallelism() + (SLUICE_TESTS === "local" ? 1 : 2),
    projects: [
      { extends: true, test: { name: "quick", include: quick, exclude: leftOut } },
      {
        extends: true,
        test: { name: "library", include: ["test/**/*.test.ts"], exclude: [...quick, ...packaged, ...leftOut] }
      },
      {
        extends: true,
        test: { name: "package", include: packaged, exclude: leftOut, globalSetup: "test/support/packed.ts" }
      }
    ],
    coverage: { provider: "v8", include: ["src/**/*.ts"], reporter: ["text", "json-summary"] }
  }
})

/**
 * Checks that the cloudflare-orders example matches its documentation. Running the example waits for a real alarm, so
 * that test is a long test.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { execute } from "../support/children.ts"
import { isLong } from "../support/long.ts"

const root = join(import.meta.dirname, "../..")
const read = (path: string) => readFileSync(join(root, path), "utf8")

it("the serverless page of the manual shows the example's actual `wrangler.jsonc`", () => {
  expect(read("docs/production/serverless.md")).toContain(
    `\`\`\`jsonc\n${read("examples/cloudflare-orders/wrangler.jsonc")}\`\`\``
  )
})

if (isLong)
  it("the Cloudflare example prints the output that its README shows", async () => {
    const output = await execute(process.execPath, ["examples/cloudflare-orders/main.ts"], { cwd: root })
    expect(read("examples/cloudflare-orders/README.md")).toContain(`\`\`\`text\n${output}\`\`\``)
  })

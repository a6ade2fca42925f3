/** Orders on Cloudflare: the demonstration prints what its page says. It waits for a real alarm, so it is a long test. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { execute } from "../support/children.ts"
import { isLong } from "../support/long.ts"

const root = join(import.meta.dirname, "../..")
const read = (path: string) => readFileSync(join(root, path), "utf8")

it("has the configuration that the page shows", () => {
  expect(read("docs/production/serverless.md")).toContain(
    `\`\`\`jsonc\n${read("examples/cloudflare-orders/wrangler.jsonc")}\`\`\``
  )
})

if (isLong)
  it("charges once, although workerd is killed during the charge", async () => {
    const output = await execute(process.execPath, ["examples/cloudflare-orders/main.ts"], { cwd: root })
    expect(read("examples/cloudflare-orders/README.md")).toContain(`\`\`\`text\n${output}\`\`\``)
  })

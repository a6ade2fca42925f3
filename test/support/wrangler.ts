/** Runs Wrangler from a temporary project, without contacting any other machine. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"

export const wrangler = "node_modules/wrangler/bin/wrangler.js"

/** Returns an environment without an account, telemetry, update checks, and the download of `request.cf`. */
export const offline = (project: string): NodeJS.ProcessEnv => {
  const home = join(project, ".home")
  mkdirSync(join(home, "update-check"), { recursive: true })
  // Hiding the banner does not disable the update check that follows an error. A fresh entry in the check's cache does.
  writeFileSync(
    join(home, "update-check/wrangler-latest.json"),
    JSON.stringify({ latest: null, lastUpdate: Date.now() })
  )
  return {
    PATH: process.env.PATH,
    HOME: home,
    TMPDIR: home,
    CI: "true",
    NO_COLOR: "1",
    CLOUDFLARE_CF_FETCH_ENABLED: "false",
    WRANGLER_HIDE_BANNER: "true",
    WRANGLER_NO_SKILLS_UPDATE_PROMPTS: "true",
    WRANGLER_SEND_ERROR_REPORTS: "false",
    WRANGLER_SEND_METRICS: "false"
  }
}

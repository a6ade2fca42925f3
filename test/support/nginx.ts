/**
 * Runs nginx as a reverse proxy that forwards `Host`, as the manual asks. Otherwise it has its default settings: it
 * buffers responses, and times out after a minute of silence.
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { connect } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect, Schedule } from "effect"
import { script } from "../durable/server.ts"
import { freePort } from "./ports.ts"
import { findProgram } from "./programs.ts"

/** Runs a single process that keeps all its files in one folder. */
const configuration = (port: number, server: number) => `
daemon off;
master_process off;
pid nginx.pid;
error_log stderr crit;
events {}
http {
  access_log off;
  ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`).join(" ")}
  server {
    listen 127.0.0.1:${port};
    location / { proxy_pass http://127.0.0.1:${server}; proxy_set_header Host $http_host; }
  }
}
`

/** Proxies the given port until the scope closes, and returns the proxy's port. */
export const nginx = (server: number) =>
  Effect.gen(function* () {
    const port = yield* Effect.promise(freePort)
    const folder = mkdtempSync(join(tmpdir(), "sluice-nginx-"))
    yield* Effect.addFinalizer(() => Effect.sync(() => rmSync(folder, { recursive: true })))
    writeFileSync(join(folder, "nginx.conf"), configuration(port, server))
    yield* Effect.acquireRelease(
      Effect.sync(() => {
        const command = [findProgram("nginx"), "-e", "stderr", "-p", folder, "-c", "nginx.conf"]
        return spawn("sh", ["-c", script, "sh", ...command], { stdio: ["pipe", "ignore", "inherit"] })
      }),
      (proxy) => {
        const ended = once(proxy, "exit")
        proxy.stdin.end()
        return Effect.promise(() => ended)
      }
    )
    yield* Effect.retry(answers(port), { schedule: Schedule.spaced("20 millis"), times: 3000 })
    return port
  })

const answers = (port: number) =>
  Effect.callback<void, Error>((resume) => {
    const socket = connect(port, "127.0.0.1", () => {
      socket.destroy()
      resume(Effect.void)
    })
    socket.once("error", (error) => resume(Effect.fail(error)))
  })

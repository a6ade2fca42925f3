/** Runs the async recipe for long steps in a worker process, with the real `setpriv`. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { chmodSync, existsSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { expect, it, onTestFinished } from "vitest"
import { hasEnded, limited, whileAlive } from "../support/children.ts"
import { paste, root } from "../support/guide.ts"
import { recipeLines } from "./recipes.ts"

/**
 * Stands in for ffmpeg, and like it survives a closed pipe. It writes its process id to the target. The source's name says
 * what it does next.
 */
const ffmpeg = `#!/bin/sh
trap '' PIPE
echo $$ > "$8"
echo out_time_us=2500000
case $5 in
  short) exit 0 ;;
  broken) exit 1 ;;
  *) for _ in $(seq 6000); do echo out_time_us=2500000 2>/dev/null; sleep 0.1; done ;;
esac
`

const workerFor = (stall: string) => `
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
${recipeLines("A long step with async functions", (section) => section.replace("times: 3", "times: 0").replace("5 * 60_000", stall)).join("\n")}

const runs = await open(transcode, { journal: MemoryJournal.layer, logger: false })
const id = await runs.start({ source: process.argv[2], target: "video" })
process.on("SIGUSR2", () => runs.cancel(id))
setInterval(async () => {
  const { events, status } = await runs.get(id)
  console.log(status, events?.Progress)
}, 20)
`

const startWorker = (source: string, stall = "5 * 60_000") => {
  const files = new Map(Object.entries({ "worker.ts": workerFor(stall), ffmpeg }))
  const cwd = paste({ files })
  chmodSync(join(cwd, "ffmpeg"), 0o755)
  const args = ["--no-warnings", "--import", join(root, "test/support/register.mjs"), "worker.ts", source]
  const env = { ...process.env, PATH: `${cwd}:${process.env.PATH}` }
  const worker = spawn(process.execPath, args, { ...limited, cwd, env, stdio: ["ignore", "pipe", "inherit"] })
  onTestFinished(async () => {
    if (!hasEnded(worker)) await Promise.all([once(worker, "exit"), worker.kill("SIGKILL")])
    rmSync(cwd, { recursive: true })
  })
  const lines = createInterface(worker.stdout)
  const prints = (start: string) =>
    whileAlive(worker, new Promise((resolve) => lines.on("line", (line) => line.startsWith(start) && resolve(line))))
  const target = join(cwd, "video")
  return { worker, prints, target, encoderId: () => Number(readFileSync(target, "utf8")) }
}

/** A killed orphan stays a zombie in a container whose first process collects no exit codes. */
const isRunning = (pid: number): boolean => {
  try {
    return !readFileSync(`/proc/${pid}/stat`, "utf8").includes(") Z ")
  } catch {
    return false
  }
}

it("the step ends with the encoder, and reports its progress", async () => {
  expect(await startWorker("short").prints("done")).toBe("done 2")
})

it.each([
  ["fails", "broken", undefined],
  ["makes no progress", "long", "500"]
])("the run is blocked if the encoder %s", async (_, source, stall) => {
  const { encoderId, prints } = startWorker(source, stall)
  await prints("blocked")
  expect(isRunning(encoderId())).toBe(false)
})

it("a cancellation ends the encoder, and removes its file", async () => {
  const { encoderId, prints, target, worker } = startWorker("long")
  await prints("running 2")
  const pid = encoderId()
  worker.kill("SIGUSR2")
  await prints("cancelled")
  expect([isRunning(pid), existsSync(target)]).toEqual([false, false])
})

it("the encoder dies with a worker that is killed", async () => {
  const { encoderId, prints, worker } = startWorker("long")
  await prints("running 2")
  const pid = encoderId()
  expect(isRunning(pid)).toBe(true)
  worker.kill("SIGKILL")
  await expect.poll(() => isRunning(pid), { timeout: 60_000 }).toBe(false)
})

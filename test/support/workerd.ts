/**
 * Runs a Worker and its Durable Objects in workerd, on the loopback interface. Outbound requests can reach only a mock.
 * Both tests and scripts use this.
 */
import { type ChildProcess, spawn } from "node:child_process"
import { once } from "node:events"
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { createRequire, isBuiltin } from "node:module"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { type Plugin, rolldown } from "rolldown"
import { kill, whileAlive } from "./children.ts"
import { freePort } from "./ports.ts"

export interface Bundling {
  /** Allows Node's modules, by the flag `nodejs_compat`. Without it, an import of one fails the bundling. */
  readonly nodejsCompat?: boolean
  /** Files that replace modules. A key is a package's name, or the absolute path of a file. */
  readonly replace?: Readonly<Record<string, string>>
  readonly minify?: boolean
}

export interface Options extends Bundling {
  /** Path of the Worker's module. */
  readonly entry: string
  /** Maps each binding name to its Durable Object class, as in `{ ORDERS: "Orders" }`. */
  readonly objects: Readonly<Record<string, string>>
  /** Whether the classes have SQLite storage. Default: `true`. */
  readonly sqlite?: boolean
  /** Text variables of `env`. */
  readonly variables?: Readonly<Record<string, string>>
  /** Port of a mock on loopback, which gets each `fetch` of the Worker, whatever its host. Without it, each `fetch` fails. */
  readonly outboundPort?: number
  /** The folder for the objects' storage, which is kept after `stop`. Defaults to a temporary folder. */
  readonly storage?: string
}

export interface Workerd {
  /** Stays the same across restarts. */
  readonly url: string
  /** Returns the output of all processes so far. */
  logs(): string
  /** Sends a request, and fails if it takes too long or if workerd ends. */
  fetch(path: string, init?: RequestInit): Promise<Response>
  /** Ends the process by SIGKILL. */
  kill(): Promise<void>
  /**
   * Kills the process if it is running, and starts a new one on the same storage, without sending it a request. Changed
   * options also apply to later restarts.
   */
  restart(changes?: Partial<Options>): Promise<void>
  /** Kills the process, and deletes the temporary files. */
  stop(): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

const root = join(import.meta.dirname, "../..")
const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"))
const require = createRequire(import.meta.url)
const binary: string = require("workerd").default

/**
 * The timeout for startup and for each response, in milliseconds. It is far above the time that a busy machine needs.
 */
const timeoutMillis = 240_000

const sourceOf = (specifier: string): string | undefined => {
  const built = /^sluice(\/|$)/.test(specifier) ? exports[specifier.replace("sluice", ".")]?.default : undefined
  return built && join(root, built.replace("./dist/", "src/").replace(/\.js$/, ".ts"))
}

const resolver = ({ nodejsCompat = false, replace = {} }: Bundling): Plugin => ({
  name: "workerd",
  resolveId: (id, importer = root) => {
    const replacement = replace[id.startsWith(".") ? resolve(importer, "..", id) : id]
    if (replacement !== undefined) return replacement
    if (id.startsWith("cloudflare:")) return { id, external: true }
    if (!isBuiltin(id)) return sourceOf(id)
    if (nodejsCompat) return { id, external: true }
    throw new Error(`${importer} imports ${id}, which a Worker has only with nodejs_compat`)
  }
})

/** Bundles a Worker with the sources of the package. */
export const bundleWorker = async (input: string, options: Bundling = {}): Promise<string> => {
  await using build = await rolldown({
    input,
    platform: "browser",
    resolve: { conditionNames: ["workerd", "worker", "browser", "import", "default"] },
    plugins: [resolver(options)]
  })
  return (await build.generate({ format: "esm", codeSplitting: false, minify: options.minify ?? false })).output[0].code
}

const configOf = (
  { nodejsCompat, objects, outboundPort, sqlite = true, variables = {} }: Options,
  port: number
): string => {
  const classes = [...new Set(Object.values(objects))]
  const bindings = [
    ...Object.entries(objects).map(([name, type]) => `(name = "${name}", durableObjectNamespace = "${type}")`),
    ...Object.entries(variables).map(([name, text]) => `(name = "${name}", text = ${JSON.stringify(text)})`)
  ]
  const closed = "network = (allow = [])"
  const outbound = outboundPort === undefined ? closed : `external = (address = "127.0.0.1:${outboundPort}", http = ())`
  return `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "main", worker = (
      modules = [(name = "worker.js", esModule = embed "worker.js")],
      compatibilityDate = "2026-06-01",
      compatibilityFlags = [${nodejsCompat ? '"nodejs_compat"' : ""}],
      globalOutbound = "outbound",
      durableObjectNamespaces = [${classes.map((name) => `(className = "${name}", uniqueKey = "${name}", enableSql = ${sqlite})`)}],
      durableObjectStorage = (localDisk = "disk"),
      bindings = [${bindings}]
    )),
    (name = "disk", disk = (writable = true)),
    (name = "outbound", ${outbound}),
    (name = "internet", ${closed})
  ],
  sockets = [(name = "http", address = "127.0.0.1:${port}", http = (), service = "main")]
);
`
}

/** Starts workerd, and waits until it listens. It is killed when this process exits. */
export const startWorkerd = async (first: Options): Promise<Workerd> => {
  let options = first
  let code = await bundleWorker(options.entry, options)
  const port = await freePort()
  const url = `http://127.0.0.1:${port}`
  const home = mkdtempSync(join(tmpdir(), "sluice-workerd-"))
  let child: ChildProcess
  let logs = ""

  const killAtExit = () => child.kill("SIGKILL")
  const explain = (cause: unknown): never => {
    throw new Error(`${cause}. The last output of workerd:\n${logs.slice(-4000)}`, { cause })
  }
  const start = async () => {
    const storage = resolve(options.storage ?? join(home, "objects"))
    mkdirSync(storage, { recursive: true })
    writeFileSync(join(home, "worker.js"), code)
    writeFileSync(join(home, "config.capnp"), configOf(options, port))
    const args = ["serve", "config.capnp", "--verbose", "--control-fd=3", `--directory-path=disk=${storage}`]
    child = spawn(binary, args, { cwd: home, env: { NO_COLOR: "1" }, stdio: ["ignore", "pipe", "pipe", "pipe"] })
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding("utf8").on("data", (text) => (logs += text))
    await whileAlive(child, once(child.stdio[3]!, "data", { signal: AbortSignal.timeout(timeoutMillis) })).catch(
      explain
    )
  }
  const stop = async () => {
    process.off("exit", killAtExit)
    await kill(child)
    rmSync(home, { recursive: true, force: true })
  }

  process.on("exit", killAtExit)
  await start().catch((error) => stop().then(() => Promise.reject(error)))
  return {
    url,
    logs: () => logs,
    fetch: (path, init) => {
      // A connection that is kept for the next request would be dead after a restart.
      const headers = new Headers(init?.headers)
      headers.set("connection", "close")
      return fetch(url + path, { signal: AbortSignal.timeout(timeoutMillis), ...init, headers }).catch(explain)
    },
    kill: () => kill(child),
    restart: async (changes) => {
      options = { ...options, ...changes }
      if (changes !== undefined) code = await bundleWorker(options.entry, options)
      await kill(child)
      await start()
    },
    stop,
    [Symbol.asyncDispose]: stop
  }
}

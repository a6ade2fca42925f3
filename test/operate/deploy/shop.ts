/**
 * Creates Git repositories with an order workflow that the tests then change. Each version gets its own folder, because
 * Node loads a file only once.
 */
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { executeSync } from "../../support/children.ts"
import { installed } from "../../types/project.ts"
import { runHere } from "../cli/project.ts"

const published = `
export class Order extends Workflow.durable("Order", { version: VERSION, timeout: Infinity })
  .signal("Approval", Schema.Struct({ upTo: Schema.Int }))
  .state("Check", Schema.Struct({ cents: Schema.Int }), ["Approve", "Declined"])
  .state("Approve", Schema.Struct({ cents: Schema.Int }), ["Charge", "Declined"])
  .state("Charge", Schema.Struct({ cents: Schema.Int }), ["Shipped", "Declined"])
  .exit("Shipped", Schema.String)
  .exit("Declined", Schema.String, { rollback: true })
  .start("Check") {}

export const order = Order.implement({
  Check: Order.task("Check", ({ payload, to }) =>
    payload.cents > 900 ? to.Declined("too expensive") : to.Approve(payload)
  ).undo(() => Effect.void),
  Approve: Order.wait("Approve", {
    Approval: ({ payload, signal, to }) => (signal.upTo < payload.cents ? to.Declined("too much") : to.Charge(payload))
  }).after("1 day", ({ to }) => to.Declined("nobody approved it")),
  Charge: ({ payload, to }) => to.Shipped(String(payload.cents))
})
`

/** Returns the source of the order module, with the replacements in `changes` applied and `more` appended. */
export const orderModule = (version: number, changes: Readonly<Record<string, string>> = {}, more = ""): string => {
  const definition = Object.entries(changes).reduce(
    (text, [before, now]) => text.replaceAll(before, now),
    published.replace("VERSION", String(version))
  )
  return `import { Effect, Schema } from "effect"\nimport { Workflow } from "sluice"\n${definition}${more}`
}

/** The source of handlers for a module's `Order`, without which the check is incomplete. */
export const stubs = `
const states = Order.graph.places.filter(({ kind }) => kind === "state")
export const order = Order.implement(Object.fromEntries(states.map(({ name }) => [name, () => { throw new Error("A stub") }])))
`

const folders: Array<string> = []

/** Removes all repositories. */
export const removeShops = (): void => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true })
}

export interface Shop {
  readonly file: string
  readonly sluice: (...args: ReadonlyArray<string>) => ReturnType<typeof runHere>
  readonly commit: () => void
  /** Copies the repository to a new folder, and replaces the module there. */
  readonly change: (module: string) => Shop
}

const shopIn = (folder: string, module: string): Shop => {
  const git = (...args: ReadonlyArray<string>) => executeSync("git", args, { cwd: folder, stdio: "pipe" })
  writeFileSync(join(folder, "order.ts"), module)
  return {
    file: join(folder, "order.ts"),
    sluice: (...args) => runHere(folder, args),
    commit: () => {
      git("add", "--all", "--", "order*")
      git("-c", "user.name=Ada", "-c", "user.email=ada@example.com", "commit", "--quiet", "--message", "All")
    },
    change: (module) => {
      const copy = makeFolder()
      cpSync(folder, copy, { recursive: true, verbatimSymlinks: true })
      return shopIn(copy, module)
    }
  }
}

const makeFolder = (): string => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "sluice-shop-")))
  folders.push(folder)
  return folder
}

/** Makes a repository with a first version of the module. */
export const makeShop = (module: string): Shop => {
  const folder = makeFolder()
  executeSync("git", ["init", "--quiet"], { cwd: folder })
  mkdirSync(join(folder, "node_modules"))
  symlinkSync(installed("effect"), join(folder, "node_modules/effect"), "dir")
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "shop", private: true, type: "module" }))
  return shopIn(folder, module)
}

/** The process that signals another process's runs. It answers each run id with the time at which it began to send. */
import type { Connect } from "./Engine.ts"

const [file, url] = process.argv.slice(2)
const { connect }: { readonly connect: Connect } = await import(`./${file}.js`)
const signal = await connect(url!)

process.on("message", async (id: string) => {
  const sent = Number(process.hrtime.bigint()) / 1e6
  await signal(id)
  process.send!(sent)
})
process.on("disconnect", () => process.exit())
process.send!("ready")

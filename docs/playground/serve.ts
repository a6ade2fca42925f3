import { once } from "node:events"
import { globSync, readFileSync } from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { extname, join, sep } from "node:path"

const contentTypes: Readonly<Record<string, string>> = {
  ".css": "text/css",
  ".html": "text/html",
  ".js": "text/javascript",
  ".json": "application/json",
  ".md": "text/markdown",
  ".mjs": "text/javascript",
  ".png": "image/png",
  ".txt": "text/plain",
  ".woff2": "font/woff2"
}

export interface Site {
  readonly url: string
  readonly close: () => void
}

/** Serves the files of a built site on loopback, under the path `base`. Port 0 selects a free port. */
export const serveSite = async (folder: string, port: number, base = "/"): Promise<Site> => {
  const names = globSync(`**/*{${Object.keys(contentTypes).join()}}`, { cwd: folder })
  const files = new Map(names.map((name) => [base + name.replaceAll(sep, "/"), readFileSync(join(folder, name))]))
  const server = createServer(({ url = "/" }, response) => {
    const name = url.replace(/\?.*/, "").replace(/\/$/, "/index.html")
    const file = files.get(name)
    if (files.has(`${name}/index.html`)) response.writeHead(302, { location: url.replace(name, `${name}/`) }).end()
    else if (file === undefined) response.writeHead(404).end("Not found")
    else response.writeHead(200, { "content-type": `${contentTypes[extname(name)]}; charset=utf-8` }).end(file)
  })
  await once(server.listen(port, "127.0.0.1"), "listening")
  // A server that listens on a TCP port has this kind of address.
  const address = server.address() as AddressInfo
  return { url: `http://${address.address}:${address.port}${base}`, close: () => server.close() }
}

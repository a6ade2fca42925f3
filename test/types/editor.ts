/** The language servers of TypeScript, as an editor asks them for names: one request at a time. */
import { type ChildProcess, spawn } from "node:child_process"
import { readFileSync, writeFileSync } from "node:fs"
import { relative } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { type Compiler, compilers, installed } from "./project.ts"

/** Place of a name: the file, relative to its project, and the index in the text. */
export interface Position {
  readonly file: string
  readonly index: number
}

export interface Editor {
  readonly definition: (position: Position) => Promise<ReadonlyArray<Position>>
  readonly references: (position: Position) => Promise<ReadonlyArray<Position>>
  /** Places that get the new name; none if the server refuses to rename. */
  readonly rename: (position: Position) => Promise<ReadonlyArray<Position>>
  readonly errors: (file: string) => Promise<ReadonlyArray<string>>
  /** Replaces the text of a file. */
  readonly write: (file: string, text: string) => void
  readonly close: () => void
}

/** Starts the language server of a compiler in a project. */
export const openEditor = (compiler: Compiler, project: string): Editor =>
  compiler === "7.1" ? languageServerProtocol(project) : tsserver(compiler, project)

/** A line and a character, both from 0. */
interface Spot {
  readonly line: number
  readonly character: number
}

const spotOf = (project: string, { file, index }: Position): Spot => {
  const before = readFileSync(`${project}/${file}`, "utf8").slice(0, index).split("\n")
  return { line: before.length - 1, character: before.at(-1)!.length }
}

const positionOf = (project: string, path: string, { character, line }: Spot): Position => {
  const lines = readFileSync(path, "utf8").split("\n").slice(0, line)
  return { file: relative(project, path), index: lines.reduce((sum, text) => sum + text.length + 1, character) }
}

/** Sends requests, and resolves each with the message that `idOf` finds its number in. */
const requests = <Message>(server: ChildProcess, write: (id: number, method: string, params: object) => void) => {
  let last = 0
  const waiting = new Map<number, { resolve: (message: Message) => void; reject: (error: Error) => void }>()
  server.on("exit", (code) => {
    for (const { reject } of waiting.values()) reject(new Error(`The language server ended with ${code}`))
  })
  return {
    ask: (method: string, params: object): Promise<Message> =>
      new Promise((resolve, reject) => {
        last += 1
        waiting.set(last, { resolve, reject })
        write(last, method, params)
      }),
    answer: (id: number, message: Message) => {
      waiting.get(id)?.resolve(message)
      waiting.delete(id)
    }
  }
}

/** The server of TypeScript 5.9 and 6.0, which has a protocol of its own: requests and answers are lines of JSON. */
const tsserver = (compiler: Compiler, project: string): Editor => {
  const path = installed(compilers[compiler], "bin", "tsserver")
  const server = spawn(process.execPath, [path, "--disableAutomaticTypingAcquisition"], {
    cwd: project,
    stdio: ["pipe", "pipe", "inherit"]
  })
  const send = (seq: number, command: string, args: object) =>
    server.stdin.write(`${JSON.stringify({ seq, type: "request", command, arguments: args })}\n`)
  const { answer, ask } = requests<{ readonly body?: unknown }>(server, send)
  let output = ""
  server.stdout.setEncoding("utf8").on("data", (chunk) => {
    output += chunk
    const lines = output.split("\n")
    output = lines.pop() ?? ""
    for (const line of lines) {
      const message = line.startsWith("{") ? JSON.parse(line) : {}
      if (message.type === "response") answer(message.request_seq, message)
    }
  })

  type Located = { readonly start: { readonly line: number; readonly offset: number } }
  const placed = (file: string, { start }: Located) =>
    positionOf(project, file, { line: start.line - 1, character: start.offset - 1 })
  const at = async <Body>(command: string, position: Position): Promise<Body> => {
    const file = `${project}/${position.file}`
    send(0, "open", { file, projectRootPath: project })
    const { character, line } = spotOf(project, position)
    return (await ask(command, { file, line: line + 1, offset: character + 1 })).body as Body
  }

  return {
    definition: async (position) => {
      const found = await at<ReadonlyArray<Located & { readonly file: string }>>("definition", position)
      return found.map((one) => placed(one.file, one))
    },
    references: async (position) => {
      const found = await at<{ readonly refs: ReadonlyArray<Located & { readonly file: string }> }>(
        "references",
        position
      )
      return found.refs.map((one) => placed(one.file, one))
    },
    rename: async (position) => {
      const found = await at<{
        readonly locs: ReadonlyArray<{ readonly file: string; readonly locs: ReadonlyArray<Located> }>
      }>("rename", position)
      return found.locs.flatMap(({ file, locs }) => locs.map((one) => placed(file, one)))
    },
    errors: async (file) => {
      const body = await at<ReadonlyArray<{ readonly text: string }>>("semanticDiagnosticsSync", { file, index: 0 })
      return body.map(({ text }) => text)
    },
    write: (name, text) => {
      const file = `${project}/${name}`
      send(0, "open", { file, projectRootPath: project })
      writeFileSync(file, text)
      send(0, "reload", { file, tmpfile: file })
    },
    close: () => server.kill()
  }
}

/** The server of TypeScript 7, which has the protocol of all languages: messages with a header that says how long each is. */
const languageServerProtocol = (project: string): Editor => {
  const server = spawn(process.execPath, [installed("typescript", "bin", "tsc"), "--lsp", "--stdio"], {
    cwd: project,
    stdio: ["pipe", "pipe", "ignore"]
  })
  const send = (message: object) => {
    const text = JSON.stringify({ jsonrpc: "2.0", ...message })
    server.stdin.write(`Content-Length: ${Buffer.byteLength(text)}\r\n\r\n${text}`)
  }
  const { answer, ask } = requests<{ readonly result?: unknown; readonly error?: unknown }>(
    server,
    (id, method, params) => send({ id, method, params })
  )
  let output = Buffer.alloc(0)
  server.stdout.on("data", (chunk: Buffer) => {
    output = Buffer.concat([output, chunk])
    for (;;) {
      const header = output.indexOf("\r\n\r\n")
      const length = Number(/Content-Length: (\d+)/.exec(output.subarray(0, Math.max(header, 0)).toString())?.[1])
      if (header < 0 || output.length < header + 4 + length) return
      const message = JSON.parse(output.subarray(header + 4, header + 4 + length).toString())
      output = output.subarray(header + 4 + length)
      if (message.method === undefined) answer(message.id, message)
      // Whatever the server asks of an editor, this one has nothing to say.
      else if (message.id !== undefined) send({ id: message.id, result: null })
    }
  })

  const uriOf = (file: string) => pathToFileURL(`${project}/${file}`).href
  const opened = new Set<string>()
  let version = 1
  const ready = ask("initialize", { processId: process.pid, rootUri: uriOf(""), capabilities: {} }).then(() =>
    send({ method: "initialized", params: {} })
  )
  const open = (file: string): string => {
    const uri = uriOf(file)
    if (!opened.has(uri)) {
      const text = readFileSync(`${project}/${file}`, "utf8")
      send({
        method: "textDocument/didOpen",
        params: { textDocument: { uri, languageId: "typescript", version: 1, text } }
      })
      opened.add(uri)
    }
    return uri
  }
  const at = async (method: string, position: Position, params: object = {}): Promise<unknown> => {
    await ready
    const uri = open(position.file)
    const { error, result } = await ask(`textDocument/${method}`, {
      textDocument: { uri },
      position: spotOf(project, position),
      ...params
    })
    if (error !== undefined) throw new Error(JSON.stringify(error))
    return result
  }

  type Located = { readonly range: { readonly start: Spot } }
  const placed = (uri: string, { range }: Located) => positionOf(project, fileURLToPath(uri), range.start)
  const located = (found: unknown) =>
    ((found ?? []) as ReadonlyArray<Located & { readonly uri: string }>).map((one) => placed(one.uri, one))

  return {
    definition: async (position) => located(await at("definition", position)),
    references: async (position) =>
      located(await at("references", position, { context: { includeDeclaration: true } })),
    rename: async (position) => {
      const found = (await at("rename", position, { newName: "Renamed" })) as {
        readonly changes?: Readonly<Record<string, ReadonlyArray<Located>>>
      } | null
      return Object.entries(found?.changes ?? {}).flatMap(([uri, edits]) => edits.map((edit) => placed(uri, edit)))
    },
    errors: async (file) => {
      const found = (await at("diagnostic", { file, index: 0 })) as {
        readonly items: ReadonlyArray<{ readonly message: string; readonly severity: number }>
      }
      return found.items.filter(({ severity }) => severity === 1).map(({ message }) => message)
    },
    write: (file, text) => {
      const uri = open(file)
      writeFileSync(`${project}/${file}`, text)
      const textDocument = { uri, version: ++version }
      send({ method: "textDocument/didChange", params: { textDocument, contentChanges: [{ text }] } })
    },
    close: () => server.kill()
  }
}

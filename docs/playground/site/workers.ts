/** The page's side of the two web workers. */
import {
  type CompilerReply,
  type CompilerResults,
  downloads,
  type FromRunner,
  type ToCompiler,
  type ToRunner
} from "./protocol.ts"

/** A program that blocks its worker for this long is stopped. */
const maxSilentSeconds = 5

export type AskCompiler = <Method extends keyof CompilerResults>(
  method: Method,
  source: string,
  position?: number
) => Promise<CompilerResults[Method]>

const download = async (name: string, onBytes: (count: number) => void): Promise<Blob> => {
  const response = await fetch(name)
  if (!response.ok || response.body === null) throw new Error(`${name} answered with status ${response.status}`)
  const counter = new TransformStream<Uint8Array, Uint8Array>({
    transform: (chunk, controller) => {
      onBytes(chunk.length)
      controller.enqueue(chunk)
    }
  })
  return new Response(response.body.pipeThrough(counter), { headers: response.headers }).blob()
}

const startCompiler = (scriptUrl: string, declarations: Blob): AskCompiler => {
  const worker = new Worker(scriptUrl, { type: "module" })
  worker.postMessage({ declarations } satisfies ToCompiler)
  const crashed = new Promise<never>((_, reject) => {
    worker.onerror = ({ message }) => reject(new Error(message))
  })
  return (method, source, position = 0) =>
    new Promise((resolve, reject) => {
      const { port1, port2 } = new MessageChannel()
      port1.onmessage = ({ data }: MessageEvent<CompilerReply<CompilerResults[typeof method]>>) => {
        port1.close()
        if ("error" in data) reject(new Error(data.error))
        else resolve(data.result)
      }
      crashed.catch(reject)
      worker.postMessage({ method, source, position } satisfies ToCompiler, [port2])
    })
}

/**
 * Runs each program in a worker of its own, because terminating the worker is the only way to end an endless loop or a leftover timer.
 * A worker takes a while to load, so the next one is always started in advance.
 */
export class Runner {
  readonly #scriptUrl: string
  #spare: Worker
  #current: Worker | undefined
  #watchdog: ReturnType<typeof setInterval> | undefined

  constructor(scriptUrl: string) {
    this.#scriptUrl = scriptUrl
    this.#spare = new Worker(scriptUrl, { type: "module" })
  }

  /** Stops the previous program, and starts this one. */
  run(code: string, widthPixels: number, onMessage: (message: FromRunner) => void): void {
    this.stop()
    const worker = this.#spare
    this.#current = worker
    this.#spare = new Worker(this.#scriptUrl, { type: "module" })

    // Ticks are counted instead of reading the clock, so that a laptop waking from sleep does not stop a healthy program.
    let silentSeconds = 0
    const tick = (): void => {
      if (++silentSeconds <= maxSilentSeconds) return
      this.stop()
      const text = `Stopped: the program did not respond for ${maxSilentSeconds} seconds. Does it have an endless loop?`
      onMessage({ _tag: "Unresponsive", text })
    }
    worker.onmessage = ({ data }: MessageEvent<FromRunner>) => {
      silentSeconds = 0
      // The watchdog starts with the first message, so the time to load the worker does not count.
      this.#watchdog ??= setInterval(tick, 1000)
      onMessage(data)
    }
    worker.postMessage({ _tag: "Run", code, widthPixels } satisfies ToRunner)
  }

  press(label: string): void {
    this.#current?.postMessage({ _tag: "Press", label } satisfies ToRunner)
  }

  stop(): void {
    clearInterval(this.#watchdog)
    this.#watchdog = undefined
    if (this.#current === undefined) return
    this.#current.onmessage = null
    this.#current.terminate()
    this.#current = undefined
  }
}

export interface Workers {
  readonly askCompiler: AskCompiler
  readonly runner: Runner
}

/** Downloads and starts the workers. They start from blobs, which makes them inherit the page's Content Security Policy. */
export const loadWorkers = async (onBytes: (count: number) => void): Promise<Workers> => {
  const [compiler, declarations, runner] = await Promise.all([
    download(downloads.compiler, onBytes),
    download(downloads.declarations, onBytes),
    download(downloads.runner, onBytes)
  ])
  return {
    askCompiler: startCompiler(URL.createObjectURL(compiler), declarations),
    runner: new Runner(URL.createObjectURL(runner))
  }
}

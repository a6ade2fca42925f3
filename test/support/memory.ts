/** Measures retained memory. */
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"

setFlagsFromString("--expose-gc")
const collect = runInNewContext("gc") as () => void

/** Returns the heap size in bytes after a garbage collection, so that only reachable objects count. */
export const heapInUse = (): number => {
  collect()
  return process.memoryUsage().heapUsed
}

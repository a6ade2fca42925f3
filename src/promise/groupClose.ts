/** Open runs whose `close` is called in one go, as by `Promise.all`. The last steps of one may still call the others. */

let group: Array<Promise<void>> | undefined

/** Settles as `stopped` does, which is the end of some workers, but only when all workers of the group have ended. */
export const closingTogether = async (stopped: Promise<void>): Promise<void> => {
  group ??= []
  const own = group
  own.push(stopped)
  await Promise.resolve()
  if (group === own) group = undefined
  await Promise.allSettled(own)
  return stopped
}

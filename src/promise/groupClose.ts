/**
 * Coordinates `close` calls made in the same tick, as with `Promise.all`. One workflow's last steps may still call
 * another, so none may finish closing until all their workers have stopped.
 */

let currentGroup: Array<Promise<void>> | undefined

/** Settles like `stopped`, but not before the workers of every other `close` call in this tick have stopped too. */
export const waitForCloseGroup = async (stopped: Promise<void>): Promise<void> => {
  currentGroup ??= []
  const group = currentGroup
  group.push(stopped)
  await Promise.resolve()
  if (currentGroup === group) currentGroup = undefined
  await Promise.allSettled(group)
  return stopped
}

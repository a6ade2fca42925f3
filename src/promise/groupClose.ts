/**
 * Coordinates `close` calls made in the same tick, as in `Promise.all([orders.close(), payments.close()])`. While
 * `orders` finishes its last steps, it may still call `payments`. So neither workflow closes until the workers of both
 * have stopped.
 */

let currentGroup: Array<Promise<void>> | undefined

/**
 * Waits for `stopped`, which resolves once this workflow's workers have stopped. Also waits for the workers of every
 * other workflow that was closed in the same tick.
 */
export const waitForCloseGroup = async (stopped: Promise<void>): Promise<void> => {
  currentGroup ??= []
  const group = currentGroup
  group.push(stopped)
  await Promise.resolve()
  if (currentGroup === group) currentGroup = undefined
  await Promise.allSettled(group)
  return stopped
}

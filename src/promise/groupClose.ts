/**
 * Coordinates `close` calls made in the same tick, as in `Promise.all([orders.close(), payments.close()])`. While
 * `orders` finishes its last steps, it may still call `payments`. So neither workflow closes until the workers of both
 * have stopped.
 */

let currentGroup: Array<Promise<void>> | undefined

/**
 * Waits for `stopped`, which resolves once this workflow's workers have stopped. If other workflows were closed at the
 * same time, with no `await` in between, also waits for their workers.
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

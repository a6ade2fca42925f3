/**
 * Coordinates `close` calls made in the same tick, as in `Promise.all([orders.close(), payments.close()])`. While one
 * workflow finishes its last steps, it may still call another. So each workflow stays open until the workers of all of
 * them have stopped.
 */

let currentGroup: Array<Promise<void>> | undefined

/**
 * Waits until this workflow's workers have `stopped`, and also the workers of every other workflow that was closed in
 * the same tick.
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

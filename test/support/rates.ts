/** Returns the largest number of times within any window, in milliseconds. */
export const peakOf = (times: ReadonlyArray<number>, window = 1000): number =>
  Math.max(...times.map((from) => times.filter((at) => at >= from && at < from + window).length))

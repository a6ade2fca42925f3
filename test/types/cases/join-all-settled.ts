/** Rejects invalid options for `Join.allSettled`. */
import { Join } from "sluice"

export const negative = Join.allSettled({ failures: -1 }) // expect: 'failures', 'at least 0', '-1'
export const fraction = Join.allSettled({ failures: 1.5 }) // expect: 'failures', 'whole number', '1.5'
export const over = Join.allSettled({ failures: "150%" }) // expect: 'failures', 'at most 100%', '150%'
export const misspelt = Join.allSettled({ withn: "1 second" }) // expect: 'withn'
export const duration = Join.allSettled({ within: "soon" }) // expect: '"soon"'

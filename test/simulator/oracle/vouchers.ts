/** A catch has one key, so a voucher can only be repeated by another run, or by a step that is executed again. */
import type { Business } from "../program/Program.ts"
import type { Payment } from "../world/Bank.ts"

const stepOf = ({ key }: Payment): string => key.replace(/(\/signal\/\d+|\/after\/[^/]+)?\/catch.*$/, "")

/** Returns the stated limit that explains why this payment repeats a voucher, if there is one. */
export const whyVoucherRepeats = ({ bank }: Business, payment: Payment): string | undefined => {
  const earlier = bank.payments.slice(0, bank.payments.indexOf(payment)).findLast(({ id }) => id === payment.id)
  if (earlier === undefined || !payment.followsUndo || stepOf(earlier) === stepOf(payment)) return undefined
  return "a catch after an undo, in a step that was executed again"
}

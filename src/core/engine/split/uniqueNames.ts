/**
 * Rejects a `name` function that gives two items of one list the same name.
 *
 * An item's idempotency key is based on its name. If the two are one parcel that was listed twice, a second key would
 * refund it twice. If they are different parcels, only their order tells them apart, and the next attempt may swap their keys.
 */
import type { Label } from "../model/work.ts"
import type { Visit } from "../visit/Visit.ts"

/** Returns a function that checks each item of one pass over a list. The error omits the name, which may be a secret. */
export const makeUniqueNameCheck = ({ node, runtime }: Visit): ((label: Label) => void) => {
  const indexByName = new Map<string, number | undefined>()
  return ({ index, name }) => {
    if (name === undefined) return
    if (indexByName.has(name))
      throw new TypeError(
        `Items ${indexByName.get(name)} and ${index} of state '${node.name}' in workflow '${runtime.workflow}' have the same \`name\`: remove the duplicate from the list, or give each item a name of its own`
      )
    indexByName.set(name, index)
  }
}

/** Rejects a migration that returns an unknown store key, or converts a signal that neither version has. */
import * as Durable from "sluice/durable"
import { Bill, BillV1 } from "../right/stored.ts"

Durable.migrate(BillV1, Bill, { store: ({ store }) => ({ totl: store.total }) }) // expect: "'totl' is not a store key of the new version"
Durable.migrate(BillV1, Bill, { signals: { Pay: () => 1, Py: () => 1 } }) // expect: "'Py' is not a signal of either version"
Durable.migrate(BillV1, Bill, { store: ({ store }) => ({ total: store.totl }) }) // expect: "'totl'"
Durable.migrate(BillV1, Bill, { cells: { total: () => 1 } }) // expect: "'cells' does not exist"

const store = () => ({ total: 1, totl: 1 })
Durable.migrate(BillV1, Bill, { store }) // expect: "'totl' is not a store key"
// @ts-expect-error The function is optional.
Durable.migrate(BillV1, Bill, { ...(Math.random() < 1 && { store }) })
// @ts-expect-error A flag chooses the keys.
Durable.migrate(BillV1, Bill, { store: () => (Math.random() < 1 ? { totl: 1 } : {}) })
// @ts-expect-error The function must return the values.
Durable.migrate(BillV1, Bill, { store: () => {} })

export const generic = <Convert extends () => { total: number }>(store: Convert) =>
  Durable.migrate(BillV1, Bill, { store })

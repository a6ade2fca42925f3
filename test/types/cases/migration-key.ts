/** Rejects a migration's function for a store key or signal that neither version has. */
import * as Durable from "sluice/durable"
import { Bill, BillV1 } from "../right/stored.ts"

Durable.migrate(BillV1, Bill, { cells: { totl: ({ value }) => value * 100 } }) // expect: "'totl' is not a store key of either version"
Durable.migrate(BillV1, Bill, { signals: { Pay: () => 1, Py: () => 1 } }) // expect: "'Py' is not a signal of either version"
Durable.migrate(BillV1, Bill, { cells: { Pay: () => 1 } }) // expect: "'Pay' is not a store key"

const cells = { total: () => 1, totl: () => 1 }
Durable.migrate(BillV1, Bill, { cells }) // expect: "'totl' is not a store key"
// @ts-expect-error The section is optional.
Durable.migrate(BillV1, Bill, { ...(Math.random() < 1 && { cells }) })
// @ts-expect-error A flag chooses the section.
Durable.migrate(BillV1, Bill, { cells: Math.random() < 1 ? { totl: () => 1 } : {} })

export const generic = <Cells extends { total: () => number }>(cells: Cells) => Durable.migrate(BillV1, Bill, { cells })

import { Option } from "effect"
import type { AnyMigration } from "../../../src/durable/versions/Migration.ts"
import { getWorkflowParts } from "../../../src/operate/cli/shadowedHandlers.ts"
import { compareDefinition, type Deployed } from "../../../src/operate/deploy/compareDefinition.ts"
import { toPublished } from "../../../src/operate/deploy/publishedDefinitions.ts"

type Implemented = Pick<Deployed, "graph">

const specsOf = (workflow: Implemented) => Option.getOrThrow(getWorkflowParts(workflow)).specs

/** Makes the comparison of `sluice check --against` in memory. */
export const compare = (before: Implemented, now: Implemented, migrations: ReadonlyArray<AnyMigration> = []) =>
  compareDefinition(toPublished(before.graph, specsOf(before)), { graph: now.graph, specs: specsOf(now), migrations })

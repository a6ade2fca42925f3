/**
 * Name of the operator who uses a command.
 */
import { userInfo } from "node:os"
import { Option } from "effect"
import { Flag } from "effect/cli"

/** User name on this machine. A container may have none. */
const userName = Option.liftThrowable(() => userInfo().username)

export const by = Flag.String("by").pipe(
  Flag.withDescription("Name of the operator, for the history of the run. Default: the user name on this machine"),
  Flag.optional,
  Flag.map((by) => Option.getOrUndefined(Option.orElse(by, userName)))
)

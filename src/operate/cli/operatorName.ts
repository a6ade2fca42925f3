/** The `--by` flag, which names the person running a command so that the run's history can record who changed it. */
import { userInfo } from "node:os"
import { Option } from "effect"
import { Flag } from "effect/cli"

/** `userInfo()` throws if the current user has no name, which can happen in a container. */
const tryGetUserName = Option.liftThrowable(() => userInfo().username)

export const operatorFlag = Flag.String("by").pipe(
  Flag.withDescription("Name of the operator, for the history of the run. Default: the user name on this machine"),
  Flag.optional,
  Flag.map((by) => Option.getOrUndefined(Option.orElse(by, tryGetUserName)))
)

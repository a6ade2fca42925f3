import { Data } from "effect"

/** A request asks for something that cannot be done, for example because its page was loaded before a deploy. */
export class InvalidAction extends Data.TaggedError("InvalidAction")<{
  readonly status: 400 | 409
  readonly message: string
}> {}

/** Correct programs in which a name, a reply's type or a stub is only known at run time or to a caller. */
import { Effect, Schedule, Schema } from "effect"
import { Workflow } from "sluice"
import * as Testing from "sluice/testing"
import * as z from "zod"

const flag = Date.now() > 0

export class Post extends Workflow.define("Post")
  .signal("Publish")
  .signal("Skip")
  .signal("Status", z.void(), { reply: z.string() })
  .state("Draft", z.void(), ["Done"])
  .exit("Done")
  .start("Draft") {}
const finish = ({ to }: Workflow.Context<typeof Post, "Draft">) => to.Done()

export const computedKeys = (signal: "Publish" | "Skip", sites: Record<string, () => number>, name: string) => {
  Post.wait("Draft", { [signal]: (context) => finish(context) })
  Post.task("Draft", finish).on({ [signal]: (context) => finish(context) })
  Post.split("Draft", sites).policy({ [name]: (branch) => branch.timeout("1 second") })
  Post.split("Draft", sites).undo({ [name]: ({ result }) => result?.toFixed() })
  Post.split("Draft", sites).undo({ [name]: ({ run }) => run.workKey })
  Post.implement({ ...{ Draft: finish }, [name]: (context) => finish(context) })
  const failing = Post.task("Draft", () => Effect.fail({ _tag: name }))
  failing.catchTags({ [name]: (context) => finish(context) })
  failing.catchTags({ Down: (context) => finish(context) })
}

// Neither poll can be exhausted, although the type of a schedule cannot show that.
export const endlessPolls: ReadonlyArray<Workflow.Workflow<typeof Post, never, never>> = [
  Post.implement({ Draft: Post.poll("Draft", ({ to }) => to.Done(), { schedule: "1 second" }) }),
  Post.implement({ Draft: Post.poll("Draft", ({ to }) => to.Done(), { schedule: Schedule.spaced(1) }) })
]

const post = Post.implement({ Draft: finish })
for (const stubs of [{ Draft: finish }, {}]) {
  Testing.run(post, undefined, { stubs })
}

class Stored extends Workflow.durable("Stored", { timeout: "1 day" })
  .state("Draft", z.void(), ["Done"])
  .exit("Done")
  .start("Draft") {}
const end = ({ to }: Workflow.Context<typeof Stored, "Draft">) => to.Done()
for (const stubs of [{ Draft: end }, {}]) Testing.crashes(Stored.implement({ Draft: end }), undefined, { stubs })

// A choice between signals needs no payload if none of them requires one.
const Leave = Workflow.define("Leave")
  .signal("Approve")
  .signal("Reject", z.string().optional())
  .state("Ask", z.void(), ["Done"])
  .exit("Done")
  .start("Ask")
Leave.signal("l-1", flag ? "Approve" : "Reject")
Post.signal("p-1", flag ? "Publish" : "Skip")
export const send = (name: "Publish" | "Skip" | "Status") => post.signal("p-1", name)

export const genericReplies = <Reply>(
  answer: Reply,
  effectSchema: Schema.Codec<Reply>,
  zodSchema: z.ZodType<Reply>
) => {
  const Rpc = Workflow.define("Rpc")
    .signal("Plain", Schema.String, { reply: Workflow.type<Reply>() })
    .signal("Effect", Schema.Void, { reply: effectSchema })
    .signal("Zod", z.void(), { reply: zodSchema })
    .signals({ Keyed: { reply: effectSchema } })
    .signal("Stop")
    .state("Serve", Schema.Void, ["Done"])
    .exit("Done")
    .start("Serve")
  const rpc = Rpc.implement({
    Serve: Rpc.wait("Serve", {
      Plain: ({ to }) => to.Done().reply(answer),
      Effect: ({ stay }) => stay(answer),
      Stop: ({ to }) => to.Done()
    }).on({ Zod: ({ stay }) => stay(answer), Keyed: async ({ to }) => to.Done().reply(answer) })
  })
  const replies = Effect.gen(function* () {
    const run = yield* rpc.fork()
    const all: ReadonlyArray<Reply> = [
      yield* Effect.catchTag(run.signal("Plain", "why"), "NotWaiting", Effect.die),
      yield* run.signal("Effect"),
      yield* rpc.signal(run.id, "Zod"),
      yield* run.signal("Keyed")
    ]
    return all
  })
  return { ask: (id: string) => rpc.signal(id, "Zod"), replies, rpc }
}

// A reply of type `never`, such as a library's default, needs no value.
const Mute = Workflow.define("Mute")
  .signal("Ask", z.void(), { reply: Workflow.type<never>() })
  .state("Serve", z.void(), ["Done"])
  .exit("Done")
  .start("Serve")
Mute.wait("Serve", { Ask: ({ stay, to }) => (flag ? stay() : to.Done()) })

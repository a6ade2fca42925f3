/** Rejects a signal handler or timer that returns nothing, and mentions `stay()` only where it exists. */
import { Post } from "../right/choices.ts"

const draft = Post.task("Draft", async ({ to }) => to.Done())

Post.wait("Draft", { Skip: () => {} }) // expect: "return stay()"
draft.on({ Skip: async () => {} }) // expect: "return stay()"
draft.remind("save", "1 second", () => {}) // expect: "return stay()"
draft.catchTags({ Rejected: () => {} }) // expect: 'one returns nothing"'

/** Rejects a wrong literal, or the value of another key, as the new value in `store.modify`. */
import { Seat } from "../right/stored.ts"

Seat.task("Take", async ({ store, to }) => {
  await store.modify("mode", () => [1, "free"]) // expect: '"free"'
  await store.modify("seat", () => [1, "off"]) // expect: "row"
  return to.Done(1)
})

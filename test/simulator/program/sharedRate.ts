/** The rate limit that all steps with `sharedRate` share. */
import * as Guard from "sluice/guard"
import type { Program } from "./Program.ts"

export const windowMillis = 2000

export const backOffMillis = 6000

export const sharedRate = ({ business: { diary, world }, process }: Program) => {
  const retryAfter = () => {
    diary.closings.push({ at: world.now, by: process })
    return backOffMillis
  }
  const calls = { limit: 1, window: windowMillis, ...(world.life.backsOff && { retryAfter }) }
  return Guard.sharedRate(`bank${world.suffix}`, () => ({ limits: { calls } }))
}

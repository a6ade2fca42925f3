/** Decides how long each write has to wait for a journal that is slow, but does not fail. */
import type { Stall } from "../life/Life.ts"
import type { World } from "./World.ts"

const overloadedWriteMillis = 2000

export class Stalls {
  private readonly world: World
  private readonly nextDelays = { slowWrite: 0, slowAnswer: 0 }
  private readonly endTimes = { lock: 0, overload: 0 }

  constructor(world: World) {
    this.world = world
  }

  begin(stall: Stall, millis: number): void {
    if (stall === "slowWrite" || stall === "slowAnswer") this.nextDelays[stall] = millis
    else this.endTimes[stall] = Math.max(this.endTimes[stall], this.world.now + millis)
  }

  /** Returns how long a write that begins now waits before it takes effect, and how long its answer takes. */
  takeDelays(isByWorker: boolean): readonly [beforeMillis: number, afterMillis: number] {
    const { now } = this.world
    const { lock, overload } = this.endTimes
    const shared = Math.max(lock - now, now < overload ? overloadedWriteMillis : 0)
    if (!isByWorker) return [shared, 0]
    const { slowAnswer, slowWrite } = this.nextDelays
    this.nextDelays.slowWrite = this.nextDelays.slowAnswer = 0
    return [Math.max(shared, slowWrite), slowAnswer]
  }
}

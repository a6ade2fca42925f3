/**
 * The third axis of the test matrix: the one thing that goes wrong during a test, such as a failure, a crash or a
 * deploy.
 */
import { Effect } from "effect"
import type { Service } from "./services.ts"
import { Down } from "./World.ts"

export interface Disturbance {
  /** Matches the names of the points at which the disturbance can be injected. */
  readonly at: RegExp
  /** Injects the disturbance. Runs in the fiber that reached the injection point. */
  readonly strike: (service: Service) => Effect.Effect<void, Down>
  readonly needsJournal?: boolean
  readonly needsReplica?: true
  readonly policy?: "retry" | "timeout" | "catch"
  /** Whether branches and compensations also retry, with a delay long enough for the run to be parked. */
  readonly isPatient?: true
  /** Whether an operator skips the signal whose handler has blocked the run. Any other blocked run is retried. */
  readonly skipsSignal?: true
  /** Whether a call to the external service fails or hangs. */
  readonly fails?: boolean
  readonly cancels?: boolean
}

const requests = /^(before|after) (?!write)/
const everywhere = { at: /./, needsJournal: true }
const failure = { at: requests, fails: true, strike: () => Effect.fail(new Down()) }

/** The length of a pause or outage, which deliberately exceeds the state's deadline. */
const outageSeconds = 150

export const disturbances = {
  none: { at: /^$/, strike: () => Effect.void },
  "failure and retry policy": { ...failure, policy: "retry" },
  "failure and patient retries": { ...failure, policy: "retry", isPatient: true },
  "failure and catch": { ...failure, policy: "catch" },
  timeout: { ...failure, policy: "timeout", strike: () => Effect.delay(Effect.fail(new Down()), "500 seconds") },
  "failure and Durable.retry": { ...failure, needsJournal: true },
  "failure, block and skipSignal": { ...failure, needsJournal: true, skipsSignal: true },
  pause: { ...everywhere, strike: (service) => service.pause(outageSeconds) },
  cancel: { at: /./, cancels: true, strike: (service) => service.cancel },
  death: { ...everywhere, strike: (service) => service.kill(1) },
  "death and outage": { ...everywhere, strike: (service) => service.kill(outageSeconds) },
  "death and cancel": { ...everywhere, cancels: true, strike: (service) => service.kill(1, service.cancel) },
  shutdown: { ...everywhere, strike: (service) => service.replace(1) },
  deploy: { ...everywhere, strike: (service) => service.replace(2) },
  failover: { ...everywhere, needsReplica: true, strike: (service) => service.failOver }
} satisfies Record<string, Disturbance>

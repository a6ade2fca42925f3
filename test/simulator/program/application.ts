/** Assembles the workflows of a release into a worker's Layer. */
import { Layer, Struct } from "effect"
import type { Step } from "../life/Life.ts"
import { defineChild, defineOrder, hasSharedSignals, tagsOf } from "./definitions.ts"
import { provideGuards } from "./guards.ts"
import { migrationsTo } from "./migrations.ts"
import type { Program } from "./Program.ts"
import { phasesOf } from "./phases.ts"
import { policyOfPhase, sharedSignals, withPolicies } from "./policies.ts"
import type { Release } from "./releases.ts"
import { State } from "./State.ts"
import { type AnyLayer, type Definition, Durable, type Handler, Workflow } from "./untyped.ts"
import { workOf } from "./work.ts"

/** Returns the steps that deploys have removed. */
const removedFrom = ({ before, steps }: Release): ReadonlyArray<Step> =>
  before === undefined
    ? []
    : [...before.steps.filter(({ id }) => steps.every((step) => step.id !== id)), ...removedFrom(before)]

export interface Application {
  readonly Order: Definition
  readonly layer: AnyLayer
  /** The root workflow first, then its children. */
  readonly workflows: ReadonlyArray<unknown>
  readonly migrations: ReadonlyArray<unknown>
}

export const application = (program: Program): Application => {
  const { business, process, release } = program
  const { world } = business
  const { life } = world
  const options = { shutdownTimeout: life.grace, ...(life.keepVisits && { keep: { visits: 2 } }) }
  const called: Array<unknown> = []
  let group = life.group && Durable.group()

  /** Adds a workflow to the group, or else returns its own Layer. */
  const durableLayer = (workflow: unknown, ownOptions: object): AnyLayer => {
    if (!group) return Durable.layer(workflow, { ...options, ...ownOptions })
    group = group.add(workflow, { ...options, ...ownOptions, shutdownTimeout: undefined })
    return Layer.empty
  }

  /**
   * Returns a workflow's handlers, and a function that provides the children's Layers to the workflow's Layer.
   */
  const assemble = (definition: Definition, steps: ReadonlyArray<Step>, removed: ReadonlyArray<Step> = []) => {
    const calls = [...steps, ...removed].filter(({ child }) => child)
    const children = new Map(calls.map((step) => [step, childOf(step)]))
    const states = steps.map((step) => new State(program, definition, steps, step, children.get(step)?.definition))
    const handlers = Object.fromEntries(states.map((state) => [state.name, withPolicies(state, workOf(state))]))
    for (const phase of phasesOf(life, steps, steps === release.steps && hasSharedSignals(life))) {
      const members = Struct.pick(handlers, phase.states)
      Object.assign(handlers, Workflow.phase(definition, phase.name, members, policyOfPhase(program, phase, states)))
    }
    const provide = (layer: AnyLayer) =>
      [...children.values()].reduce((all, child) => Layer.provideMerge(all, child.layer), layer)
    return { handlers, provide }
  }
  const childOf = (step: Step): { readonly definition: Definition; readonly layer: AnyLayer } => {
    const definition = defineChild(world, step)
    const { handlers, provide } = assemble(definition, step.child!.steps)
    const workflow = definition.implement(handlers)
    const concurrency = step.child!.steps.some(({ child }) => child) ? undefined : life.childSlots
    called.push(workflow)
    return {
      definition,
      layer: provide(life.noJournal ? Workflow.layer(workflow) : durableLayer(workflow, { concurrency }))
    }
  }

  const Order = defineOrder(world, release)
  // The child workflow of a removed state stays deployed, so that its runs can still be rolled back.
  const { handlers, provide } = assemble(Order, release.steps, removedFrom(release))
  const signals = sharedSignals(program)
  const order = Order.implement(handlers, {
    ...(hasSharedSignals(life) && life.phases === undefined && { policy: (handler: Handler) => handler.on(signals) })
  })
  const migrations = migrationsTo(program, release, Order)
  const orderOptions = {
    ...tagsOf(life),
    ...(life.poison && { maxRecoveries: 0 }),
    concurrency: life.slots,
    migrations
  }
  const ownLayer = life.noJournal ? Workflow.layer(order) : durableLayer(order, orderOptions)
  const layer = group?.layer({ shutdownTimeout: life.grace }) ?? ownLayer
  return {
    Order,
    layer: Layer.provide(provideGuards(life, provide(layer)), business.books.layer(process)),
    workflows: [order, ...called],
    migrations
  }
}

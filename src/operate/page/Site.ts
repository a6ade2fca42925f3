/** Content of the page, and its addresses. */
import type { Effect } from "effect"
import type { RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { AnyDefinition, ServiceOf } from "../../core/types/Table.ts"
import type { Drawable } from "../../observe/diagram/options.ts"
import type { Served } from "../http/readRuns.ts"
import { type Html, html, short } from "./html.ts"

export interface Site {
  /** Path of the list of runs. All other paths are below it. */
  readonly path: string
  /** Workflows of the page, by name. */
  readonly workflows: ReadonlyMap<string, Shown>
  /** Whether the page only shows runs, and accepts no forms. */
  readonly isReadOnly: boolean
  /** Whether a new run can be started from a visit. */
  readonly canFork: boolean
  /** Token of the browser that has sent the request, if its forms need one. */
  readonly token?: string | undefined
}

/** Definition whose runs are shown, and its picture. The picture shows the workflow, if the page has one, and otherwise the definition. */
export type Shown = Served & { readonly picture: Drawable }

/** Effect that reads or changes runs. */
export type Asking<A, E = never> = Effect.Effect<A, E | JournalUnavailable | RunNotFound, ServiceOf<AnyDefinition>>

/** View of the page. */
export interface View {
  readonly title: string
  /** Text that differs as soon as the view has different content. */
  readonly version: string
  /** Content of the view. It is made only for a page, because a version costs less. */
  readonly content: Asking<Html>
}

/** Returns the address of the list, a workflow, a run or a visit. */
export const addressOf = (
  { path }: Site,
  names: ReadonlyArray<string | number>,
  query = new URLSearchParams()
): string => [path, ...names.map(encodeURIComponent)].join("/") + (query.size === 0 ? "" : `?${query}`)

/** Links to a run. An id that is too long for an address is only shown. */
export const linkToRun = (site: Site, workflow: string, id: string, name: string = id): Html =>
  id.length > longest
    ? html`<span class="id">${short(name)}</span>`
    : html`<a class="id" href="${addressOf(site, [workflow, id])}" title="${short(id)}">${short(name)}</a>`

const longest = 1000

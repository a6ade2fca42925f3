/** The options that `Page.layer` and `runs.handler` share, with the names that other libraries give them. */

/** A `host` beside a `port` is where the application's server listens, rather than a misspelt `hosts`. */
export const pageNames = (
  options: object
): Readonly<Record<"hosts" | "readOnly" | "fork" | "operator" | "workflows", RegExp | null>> => ({
  hosts: /^(allowed|trusted)hosts$/,
  readOnly: /^readonlymode$/,
  fork: null,
  operator: null,
  workflows: null,
  ...("port" in options && { host: null })
})

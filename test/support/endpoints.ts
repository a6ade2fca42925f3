/** Options of `Http.group` and `handler` for tests that are not about what is exposed: the usual endpoints, with all data. */
export const everything = {
  endpoints: ["start", "list", "get", "history", "events", "cancel", "retry", "signals"],
  showData: true
} as const

/** Returns the runs that a confirmation page names, which its form submits. */
export const confirmedRuns = (page: string): string =>
  /name="runs" value="(.*?)"/.exec(page)![1]!.replace(/&#(\d+);/g, (_, code) => String.fromCharCode(code))

/** Deletes the runs that a list of the dashboard shows, as an operator does: opens the confirmation, and submits it. */
export const deleteListed = async (dashboard: (request: Request) => Promise<Response>, listUrl: string) => {
  const form = await (await dashboard(new Request(`${listUrl}&do=delete`))).text()
  const runs = confirmedRuns(form)
  return dashboard(new Request(listUrl, { method: "POST", body: new URLSearchParams({ do: "delete", runs }) }))
}

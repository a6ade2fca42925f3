/** The bank's client. Each charge is identified by its idempotency key, so a repeated request charges only once. */
export interface Bank {
  /** Charges the customer and returns the receipt. */
  charge(key: string, cents: number, signal: AbortSignal): Promise<string>
  /** Refunds the charge with this key, if there is one. */
  refund(key: string): Promise<void>
}

export const bankAt = (url: string): Bank => {
  const send = async (method: string, key: string, body: string | null, signal: AbortSignal): Promise<string> => {
    const response = await fetch(`${url}/charges/${encodeURIComponent(key)}`, { method, body, signal })
    if (!response.ok) throw new Error(`The bank has answered ${method} of '${key}' with ${response.status}`)
    return response.text()
  }
  return {
    charge: (key, cents, signal) => send("PUT", key, String(cents), signal),
    refund: async (key) => void (await send("DELETE", key, null, AbortSignal.timeout(60_000)))
  }
}

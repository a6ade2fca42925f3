/**
 * Returns a 64-bit hash of a text, from two hashes with different factors. The hashes are part of stored keys and may never change. Effect
 * does not promise that for its `Hash`.
 */
export const hash = (text: string): string => {
  let [one, other] = [0x811c9dc5, 0x9e3779b9]
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    one = Math.imul(one ^ code, 0x01000193)
    other = Math.imul(other ^ code, 0x85ebca6b)
    other ^= other >>> 13
  }
  return [one, other].map((part) => (part >>> 0).toString(36).padStart(7, "0")).join("")
}

/** The reader's choice between async functions and Effect. It is an attribute of `<html>`, which the style sheet reads. */
export type Variant = "async" | "effect"

const storageKey = "sluice-variant"

/** Runs before the page is drawn. Otherwise, the other version would flash, and a link would miss its heading. */
export const restoreVariantScript: string = `try { document.documentElement.dataset.chosen = localStorage.getItem("${storageKey}") ?? "async" } catch {}`

export const currentVariant = (): Variant => (document.documentElement.dataset.chosen === "effect" ? "effect" : "async")

export const chooseVariant = (variant: Variant): void => {
  document.documentElement.dataset.chosen = variant
  try {
    localStorage.setItem(storageKey, variant)
  } catch {
    // If the browser denies access to its storage, the choice lasts until the next reload.
  }
}

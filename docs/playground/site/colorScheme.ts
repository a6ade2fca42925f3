/** Follows the choice that the reader has made with the manual's switch. VitePress stores it under this key. */
export const followManualColorScheme = (): void => {
  try {
    const chosen = localStorage.getItem("vitepress-theme-appearance")
    if (chosen === "dark" || chosen === "light") document.documentElement.style.colorScheme = chosen
  } catch {
    // If the browser denies access to its storage, the manual could not store a choice either.
  }
}

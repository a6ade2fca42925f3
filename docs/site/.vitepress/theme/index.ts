import { onContentUpdated, type Theme } from "vitepress"
import DefaultTheme from "vitepress/theme"
import { defineComponent, h } from "vue"
import Hero from "../../hero.md"
import { Diagram } from "./Diagram.ts"
import { VariantTabs } from "./VariantTabs.ts"
import "./style.css"
import "./code.css"
import "./home.css"

/** `scrollIntoView` would also move the place where the Tab key starts, past the link that skips to the content. */
const revealCurrentLink = (): void => {
  const top = document.querySelector(".VPSidebarItem.is-active")?.getBoundingClientRect().top
  const marginPixels = 64
  if (top !== undefined && (top < marginPixels || top > innerHeight - marginPixels))
    document.querySelector(".VPSidebar")!.scrollTop += top - innerHeight / 2
}

const Layout = defineComponent(() => {
  // The current page's group has opened by the next frame.
  onContentUpdated(() => requestAnimationFrame(revealCurrentLink))
  return () => h(DefaultTheme.Layout, null, { "home-hero-image": () => h(Hero, { class: "vp-doc" }) })
})

export default {
  extends: DefaultTheme,
  Layout,
  enhanceApp: ({ app }) => {
    app.component("Diagram", Diagram).component("VariantTabs", VariantTabs)
  }
} satisfies Theme

import { type Theme, useData, withBase } from "vitepress"
import DefaultTheme from "vitepress/theme"
import { defineComponent, h, onMounted, ref, watchEffect } from "vue"
import "./style.css"

let diagramCount = 0

/** Draws a Mermaid diagram from its URI-encoded source, and draws it again when the colour scheme changes. */
const Diagram = defineComponent(
  (props: { readonly source: string }) => {
    const { isDark } = useData()
    const svg = ref("")
    const draw = async (source: string, theme: "dark" | "default"): Promise<void> => {
      const url = withBase("/mermaid/mermaid.esm.min.mjs")
      const { default: mermaid }: typeof import("mermaid") = await import(/* @vite-ignore */ url)
      mermaid.initialize({ startOnLoad: false, theme })
      svg.value = (await mermaid.render(`diagram-${diagramCount++}`, source)).svg
    }
    onMounted(() => watchEffect(() => draw(decodeURIComponent(props.source), isDark.value ? "dark" : "default")))
    return () => h("div", { class: "diagram", innerHTML: svg.value })
  },
  { props: ["source"] }
)

export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => {
    app.component("Diagram", Diagram)
  }
} satisfies Theme

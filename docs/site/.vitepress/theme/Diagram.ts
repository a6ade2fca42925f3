import { useData, withBase } from "vitepress"
import { defineComponent, h, onMounted, ref, watchEffect } from "vue"

/** Mermaid's labels are 14 pixels high. A diagram scrolls rather than shrink them below 12. */
const minScale = 12 / 14

let diagramCount = 0

interface Drawing {
  readonly svg: string
  readonly minWidthPixels: number
}

const render = async (source: string, isDark: boolean): Promise<Drawing> => {
  const url = withBase("/mermaid/mermaid.esm.min.mjs")
  const { default: mermaid }: typeof import("mermaid") = await import(/* @vite-ignore */ url)
  mermaid.initialize({
    startOnLoad: false,
    theme: isDark ? "dark" : "default",
    themeVariables: isDark ? { edgeLabelBackground: "#333" } : {}
  })
  const { svg } = await mermaid.render(`diagram-${diagramCount++}`, source)
  return {
    // A screen reader would skip the labels inside an image.
    svg: svg.replace('role="img"', 'role="graphics-document document"'),
    minWidthPixels: minScale * Number(/viewBox="\S+ \S+ (\S+)/.exec(svg)![1])
  }
}

/** Draws a Mermaid diagram, and draws it again when the colour scheme changes. Its properties are URI-encoded. */
export const Diagram = defineComponent(
  (props: { readonly name: string; readonly source: string }) => {
    const { isDark } = useData()
    const container = ref<HTMLElement>()
    const drawing = ref<Drawing>({ svg: "", minWidthPixels: 0 })
    const draw = async (source: string, dark: boolean): Promise<void> => {
      const columnPixels = container.value?.clientWidth ?? 0
      const asWritten = await render(source, dark)
      // A flowchart that is too wide for the column usually fits from top to bottom.
      const upright = source.replace(/^flowchart LR$/m, "flowchart TD")
      const alternative =
        asWritten.minWidthPixels > columnPixels && upright !== source ? await render(upright, dark) : asWritten
      if (dark === isDark.value)
        drawing.value = alternative.minWidthPixels < asWritten.minWidthPixels ? alternative : asWritten
    }
    onMounted(() => watchEffect(() => draw(decodeURIComponent(props.source), isDark.value)))
    return () =>
      h("figure", {
        ref: container,
        class: "diagram",
        tabindex: 0,
        "aria-label": `Diagram: ${decodeURIComponent(props.name)}`,
        style: { "--min-width": `${drawing.value.minWidthPixels}px` },
        innerHTML: drawing.value.svg
      })
  },
  { props: ["name", "source"] }
)

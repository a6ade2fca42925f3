import { defineComponent, h, onMounted, ref, type VNode } from "vue"
import { chooseVariant, currentVariant, type Variant } from "./variant.ts"

const selected = ref<Variant>("async")

/** The tabs above the two versions of a code block. All of them switch together. */
export const VariantTabs = defineComponent(
  (props: { readonly group: string }) => {
    const select = (variant: Variant): void => {
      const button = document.getElementById(`${props.group}-${variant}-tab`)!
      const { top } = button.getBoundingClientRect()
      selected.value = variant
      chooseVariant(variant)
      // The blocks above change their height, which would move the tab away from the pointer.
      scrollBy(0, button.getBoundingClientRect().top - top)
      button.focus()
    }
    const onKeydown = ({ key }: KeyboardEvent): void => {
      if (key === "ArrowLeft" || key === "ArrowRight") select(selected.value === "async" ? "effect" : "async")
    }
    const tab = (variant: Variant, label: string): VNode =>
      h(
        "button",
        {
          id: `${props.group}-${variant}-tab`,
          role: "tab",
          tabindex: variant === selected.value ? 0 : -1,
          "aria-controls": `${props.group}-${variant}`,
          "aria-selected": variant === selected.value,
          onClick: () => select(variant)
        },
        label
      )
    onMounted(() => {
      selected.value = currentVariant()
    })
    return () =>
      h("div", { role: "tablist", "aria-label": "Code style", onKeydown }, [
        tab("async", "Async functions"),
        tab("effect", "Effect")
      ])
  },
  { props: ["group"] }
)

/** Returns an element of `index.html`. */
export const byId = (id: string): HTMLElement => document.getElementById(id)!

export const element = <Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]>,
  ...children: ReadonlyArray<Node | string>
): HTMLElementTagNameMap[Tag] => {
  const created = Object.assign(document.createElement(tag), properties)
  created.append(...children)
  return created
}

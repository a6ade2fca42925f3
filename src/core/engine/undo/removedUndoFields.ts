/** In JavaScript, a refund that still reads a field of `.compensate` would otherwise get `undefined`, and refund nothing. */

const throwing = (name: string, replacement: string): PropertyDescriptor => ({
  configurable: true,
  get: () => {
    throw new TypeError(`An undo has no \`${name}\`: use \`${replacement}\``)
  }
})

export const removedUndoFields: PropertyDescriptorMap = {
  value: throwing("value", "result"),
  workKey: throwing("workKey", "run.workKey")
}

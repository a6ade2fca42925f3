import { join } from "node:path"
import { rolldown } from "rolldown"

/** Bundles a module of this folder with the package. Effect is included unless it is `external`. */
export const bundle = async (
  module: string,
  format: "esm" | "cjs",
  effect: "included" | "external" = "included"
): Promise<string> => {
  const build = await rolldown({
    input: join(import.meta.dirname, module),
    platform: "node",
    tsconfig: join(import.meta.dirname, "../../tsconfig.json"),
    plugins: [
      {
        name: "external Effect",
        resolveId: (id) =>
          effect === "external" && /^effect(\/|$)/.test(id) ? { id: import.meta.resolve(id), external: true } : null
      }
    ]
  })
  const { output } = await build.generate({ format, codeSplitting: false })
  await build.close()
  return output[0].code
}

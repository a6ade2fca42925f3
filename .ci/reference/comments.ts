/** Reads doc comments as Markdown. */
import ts from "typescript59"
import { inheritedRetryOptions } from "./outline.ts"
import { isOurs, nameOf } from "./program.ts"

const stripMarkers = (comment: string): string =>
  comment
    .replace(/^\s*\/\*\*\s?/, "")
    .replace(/\s*\*\/$/, "")
    .replace(/^ *\* ?/gm, "")
    .trim()

/** Returns the comment of a declaration without its tags, or an empty string. */
export const commentOf = (node: ts.Declaration): string =>
  (isOurs(node)
    ? ts.getTextOfJSDocComment(ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc)?.comment)
    : inheritedRetryOptions[nameOf(node)]) ?? ""

/** Returns the comment at the beginning of a file. */
export const introOf = (source: ts.SourceFile): string => {
  const text = source.getFullText().trimStart()
  return text.startsWith("/**") ? stripMarkers(text.slice(0, text.indexOf("*/") + 2)) : ""
}

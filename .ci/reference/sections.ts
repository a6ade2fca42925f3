/** Turns the modules into sections, one for each heading. A declaration is described once, and linked from elsewhere. */
import type ts from "typescript59"
import { slugify } from "../../docs/site/slugify.ts"
import { commentOf } from "./comments.ts"
import { membersOf } from "./members.ts"
import type { Module } from "./modules.ts"
import { commonCalls, leadWith } from "./outline.ts"
import { nameOf } from "./program.ts"
import { referencesOf } from "./references.ts"
import { callSignature, fieldSignature, overloadsOf, signatureOf } from "./signatures.ts"

export interface Section {
  readonly file: string
  /** A name such as `Builder`, `Builder.state` or `Builder.state.final`. */
  readonly heading: string
  readonly anchor: string
  /** A `repeated` section stands for a name that two modules export, and an `unexported` one for a type in a signature. */
  readonly kind: "export" | "field" | "method" | "repeated" | "unexported"
  readonly declarations: ReadonlyArray<ts.Declaration>
  readonly comment: string
  readonly signature: string
  readonly references: ReadonlyArray<ts.Declaration>
  /** The members that were already described for another type. */
  readonly sharedMembers: ReadonlyArray<ts.Declaration>
}

export const readSections = (modules: ReadonlyArray<Module>): ReadonlyArray<Section> => {
  const exported = new Set(modules.flatMap(({ exports }) => exports.map(({ declaration }) => declaration)))
  const described = new Set<ts.Node>()

  const sectionsOf = ({ exports, file, title }: Module): ReadonlyArray<Section> => {
    const sections: Array<Section> = []
    const slugs = [slugify(title)]

    /** GitHub numbers the anchors of headings that differ only in case or punctuation. */
    const nextAnchor = (heading: string): string => {
      const slug = slugify(heading)
      const earlier = slugs.filter((other) => other === slug).length
      slugs.push(slug)
      return earlier === 0 ? slug : `${slug}-${earlier}`
    }

    const add = (
      heading: string,
      kind: Section["kind"],
      declarations: ReadonlyArray<ts.Declaration>,
      signature: string
    ): void => {
      const members = kind === "repeated" ? [] : declarations.flatMap((declaration) => membersOf(declaration, exported))
      const comments = new Set([...declarations, ...declarations.flatMap(overloadsOf)].map(commentOf))
      sections.push({
        file,
        heading,
        anchor: nextAnchor(heading),
        kind,
        declarations,
        comment: [...comments].filter(Boolean).join("\n\n"),
        signature,
        references: referencesOf(declarations, signature, exported),
        sharedMembers: members.filter((member) => described.has(member))
      })
      for (const declaration of declarations) described.add(declaration)
      addMembers(
        heading,
        members.filter((member) => !described.has(member))
      )
    }

    const addMembers = (owner: string, members: ReadonlyArray<ts.Declaration>): void => {
      const common = commonCalls.find((calls) => calls.file === file && calls.owner === owner)?.names ?? []
      for (const name of new Set(leadWith(members, common, nameOf).map(nameOf))) {
        const overloads = members.filter((member) => nameOf(member) === name)
        const calls = overloads
          .map((overload) => callSignature(name, overload))
          .join("\n")
          .trim()
        add(`${owner}.${name}`, calls === "" ? "field" : "method", overloads, calls || fieldSignature(overloads[0]!))
      }
    }

    for (const { declaration, name } of exports) {
      if (described.has(declaration)) add(name, "repeated", [declaration], "")
      else add(name, "export", [declaration], signatureOf(name, declaration, exported))
    }
    // This loop also visits the sections that it adds.
    for (const { references } of sections)
      for (const type of references)
        if (!exported.has(type) && !described.has(type))
          add(nameOf(type), "unexported", [type], signatureOf(nameOf(type), type, exported))
    return sections
  }

  return modules.flatMap(sectionsOf)
}

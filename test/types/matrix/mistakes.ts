/** The mistakes of the matrix. Each changes one thing in a correct function for the state `Pay`. */

/** What a function does, regardless of where it stands and how it is written. */
export interface Behaviour {
  /** The state whose context the function names, if it names one. */
  readonly state: "Pay" | "Ship"
  /** The field that it reads from its payload. */
  readonly reads: "cents" | "euros" | undefined
  /** The type of the payload or value that it returns. */
  readonly gives: "number" | "string"
  /** An expression for its transition. By default, it passes what it gives to `to.Done`. */
  readonly transition?: string
  readonly targets: ReadonlyArray<"Done" | "Lost">
  /** The Effect that it runs, with that Effect's error and service. */
  readonly work: string
  readonly error: string
  readonly service: string
}

export const correct: Behaviour = {
  state: "Pay",
  reads: "cents",
  gives: "number",
  targets: ["Done"],
  work: "fine",
  error: "never",
  service: "never"
}

/** The part of a function that a mistake is in. A position lists the parts that its function has. */
export type Aspect = "target" | "result" | "context" | "error" | "service"

interface Mistake {
  readonly aspect: Aspect
  readonly wrong: Partial<Behaviour>
  readonly twin: Partial<Behaviour>
}

export const mistakes = {
  // The first two also go to `Done`. Otherwise the check for unused targets would reject them, and hide a hole.
  "undeclared target": {
    aspect: "target",
    wrong: {
      state: "Ship",
      reads: undefined,
      transition: "(flag ? c.to.Done(1) : c.to.Lost(1))",
      targets: ["Done", "Lost"]
    },
    twin: { reads: undefined, transition: "(flag ? c.to.Done(1) : c.to.Done(2))" }
  },
  "foreign transition on one path": {
    aspect: "target",
    wrong: { reads: undefined, transition: "(flag ? c.to.Done(1) : lost)", targets: ["Done", "Lost"] },
    twin: { reads: undefined, transition: "(flag ? c.to.Done(1) : done)" }
  },
  // This function is no supertype of a correct one, so a choice between the two stays a union.
  "foreign transition": {
    aspect: "target",
    wrong: { reads: undefined, transition: "lost", targets: ["Lost"] },
    twin: { reads: undefined, transition: "done" }
  },
  "wrong result": { aspect: "result", wrong: { gives: "string" }, twin: {} },
  "missing field": { aspect: "context", wrong: { state: "Ship", reads: "euros" }, twin: {} },
  "undeclared error": {
    aspect: "error",
    wrong: { work: "down", error: "Down" },
    twin: { work: "busy", error: "Busy" }
  },
  "missing service": {
    aspect: "service",
    wrong: { work: "bank", service: "Bank" },
    twin: { work: "mail", service: "Mail" }
  }
} satisfies Record<string, Mistake>

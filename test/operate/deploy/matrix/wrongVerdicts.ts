/**
 * The deploys of the matrix that the check judges wrongly, by cause. docs/reference/versions.md lists each kind of
 * miss under "What it can and cannot find".
 */
type Causes = Readonly<Record<string, ReadonlyArray<string>>>

/** Deploys that harm a run, although the check passes them in silence. */
export const misses: Causes = {
  "The check cannot see what the application passes to its worker": [
    "graph | a migration that is exported but not given to the worker"
  ],
  "The published file does not record which states are final": ["graph | mark a waiting state final"],
  "A cancelled run tries to undo a new branch that never ran, and lacks the data": ["graph | add a branch"],
  "The published file does not record that a state waits": [
    "subscription | the wait for the next period becomes a delayed transition"
  ]
}

/** Deploys that harm none of the parked runs, although the check fails. */
export const falseAlarms: Causes = {
  "States that trade places may repeat work, although none of these runs does": [
    "phase | two providers in a phase that can start again trade places"
  ],
  "Work may be executed again, although that harms none of these runs": [
    "graph | stop storing the results of items",
    "graph | child: call another workflow, and keep the old one",
    "graph | children of a forEach: call another workflow, and keep the old one"
  ],
  "A child may have ended in the old exit, although none of these has": ["graph | child: rename its exit"],
  "A parent may have to read a child's old result, although none of these has to": [
    "expense | the payout's result becomes an object"
  ],
  "A run may have taken the removed signal, and these finish without it": [
    "expense | a department no longer has to agree"
  ],
  "The published schema has a field with a default as optional, although runs always store it": [
    "zod | remove a default | beside a plain id | result | same version",
    "zod | remove a default | beside a pattern id | signal | same version",
    "effect | remove a default | beside a plain id | result | same version",
    "effect | remove a default | beside a pattern id | signal | same version"
  ],
  "Runs continue with values that a new refinement rejects, but the new code expects it to hold": [
    "zod | add a refinement | beside a plain id | input | same version",
    "effect | add a refinement | beside a plain id | store | same version",
    "effect | add a refinement | beside a pattern id | payload | same version"
  ],
  "The published copy of a recursive Zod schema allows any value below the first level": [
    "zod | recursive: add a required field | beside a plain id | input | right migration",
    "zod | recursive: add a required field | beside a pattern id | payload | right migration"
  ],
  "The check reads the old JSON with the new schema, although an empty migration converts between built-in codecs": [
    "effect | DateFromMillis to Date | beside a plain id | payload | right migration",
    "effect | DateFromMillis to Date | beside a pattern id | store | right migration"
  ]
}

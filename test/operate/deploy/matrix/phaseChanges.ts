/** The changes to the phase of the booking: to its members, its policy and its targets, and to and from copied handlers. */
import { booking, deadline, details, holding, phase, review, withdraw } from "./bookingChanges.ts"
import { type Edit, type Edits, edit, migrate, remind, type SourceChange, waitIn } from "./edits.ts"

const lastCall = remind("(c) => new Date(c.payload.until - 3 * day)", "lastCall")
const expire = (when: string) => `.after("${when}", (c) => c.to.Released("expired"))`
/** The booking without a phase, with these policies on `Details` and `Review`. */
const copies = (first: string, second = first) =>
  edit(
    booking,
    [phase, ""],
    [holding, "Details, Review"],
    ['Hold, ["Review"]', 'Hold, ["Review", "Released"]'],
    ['Hold, ["Charge"]', 'Hold, ["Charge", "Released"]'],
    [details, details + first],
    [review, review + second]
  )
/** The booking whose members have these policies of their own. */
const members = (first: string, second = first) => edit(booking, [details, details + first], [review, review + second])
const policy = (to: string): Edit => [`step${withdraw}${deadline}`, `step${to}`]
const undated = edit(
  copies(withdraw + expire("5 days")),
  ["Cart.extend({ until: z.int() })", "Cart"],
  [", until: world.now() + 5 * day", ""]
)
const dated = (cases: ReadonlyArray<string>) =>
  migrate(
    `states: { ${cases.map((state) => `${state}: (c) => c.to.${state}({ ...c.payload, until: world.now() + 5 * day })`).join(", ")} }`
  )
const lapsed: Edit = ['  .exit("Done"', '  .exit("Lapsed", z.string(), { rollback: true })\n  .exit("Done"']
const onlyDetails: Edits = [
  ['["Details", "Review"], ["Released"]', '["Details"], ["Released"]'],
  ["{ Details, Review }", "{ Details }"],
  [", Charge, Ship", ", Review, Charge, Ship"]
]
const reviewReleases: Edit = ['Hold, ["Charge"]', 'Hold, ["Charge", "Released"]']
const outer = (policy: string, more: Edits = []): Edits => [
  lapsed,
  ...more,
  [phase, `${phase}.phase("Open", ["Holding", "Transit"], ["Lapsed"])`],
  [holding, `...Workflow.phase(Order, "Open", { ${holding}, Transit }, (step) => step${policy})`],
  ["Ship, Transit })", "Ship })"]
]
const overall = `.after((c) => new Date(c.payload.until + 10 * day), (c) => c.to.Lapsed("too old"))`
const paying = `.after((c) => new Date(c.payload.until + 10 * day), (c) => c.to.Lapsed("unpaid"))`
const twoPhases = (first: string, second: string) =>
  edit(
    booking,
    lapsed,
    [
      phase,
      `.phase("Holding", ${JSON.stringify(first.split(", "))}, ["Released"]).phase("Paying", ${JSON.stringify(second.split(", "))}, ["Lapsed"])`
    ],
    [
      holding,
      `${holding.replace("Details, Review", first)}, ...Workflow.phase(Order, "Paying", { ${second} }, (step) => step${paying})`
    ],
    ["Ship, Transit })", "Ship })"]
  )
const swapMembers: Edits = [
  ['Cart, ["Details"]', 'Cart, ["Review"]'],
  ["c.to.Details(", "c.to.Review( "],
  ['"Details", Hold, ["Review"]', '"Details", Hold, ["Charge"]'],
  ['"Review", Hold, ["Charge"]', '"Review", Hold, ["Details"]'],
  [details, details.replace("to.Review", "to.Charge")],
  [review, review.replace("to.Charge", "to.Details")]
]
const signs: Edits = [
  [details, waitIn("Details", `Submit: (c) => Effect.as(work("saveDetails", c), c.to.Review(c.payload))`)],
  [review, waitIn("Review", `Confirm: (c) => Effect.as(work("acceptTerms", c), c.to.Charge(c.payload))`)]
]

/** The charge is a member too, and `target` is a further target of the phase. */
const withCharge = (target: string, handler: string, ...more: Edits) =>
  edit(
    booking,
    ...more,
    ['.signal("Submit")', '.signal("Submit").signal("Change")'],
    [phase, `.phase("Holding", ["Details", "Review", "Charge"], ["Released", "${target}"])`],
    ["{ Details, Review }", "{ Details, Review, Charge }"],
    [", Charge, Ship", ", Ship"],
    [".on({ Withdraw", `.on({ Change: (c) => ${handler}, Withdraw`]
  )
const chargeFirst: Edits = [
  ['"Details", Hold, ["Review"]', '"Details", Hold, ["Charge"]'],
  ['"Review", Hold, ["Charge"]', '"Review", Hold, ["Ship"]'],
  ['"Charge", Hold, ["Ship"]', '"Charge", Hold, ["Review"]'],
  [details, details.replace("to.Review", "to.Charge")],
  [review, review.replace("to.Charge(", "to.Ship( ")],
  ["c.to.Ship(c.payload)", "c.to.Review(c.payload)"]
]
const rollingBack = withCharge("Lapsed", 'c.to.Lapsed("changed")', lapsed)
const restarting = withCharge("Reserve", "c.to.Reserve(c.payload)")
const escalating = withCharge(
  "Support",
  "c.to.Support(c.payload)",
  ['  .exit("Done"', '  .state("Support", Hold, ["Details", "Released"])\n  .exit("Done"'],
  [
    "{ Reserve, ",
    '{ Reserve, Support: Order.wait("Support", { Submit: (c) => c.to.Details(c.payload), Withdraw: (c) => c.to.Released("given up") }), '
  ]
)
const ownDate = `.after((c) => new Date(c.payload.until + 20 * day), (c) => c.to.Done("assumed"))`
const datedTransit = edit(booking, ['.after("14 days", (c) => c.to.Done(c.payload.seat))', ownDate])

const overlapping = (inner: string, outer: string) => {
  const apply = (name: string, handlers: string) =>
    `...Workflow.phase(Order, "${name}", { ${handlers} }, (step) => step${name === "Holding" ? withdraw + deadline : overall})`
  return edit(
    booking,
    lapsed,
    [phase, `${phase}.phase("Open", ["Details", "Review"], ["Lapsed"])`],
    [holding, apply(outer, apply(inner, "Details, Review"))]
  )
}
/** `Charge` and `Wallet` are two providers, of which the second is tried only if the first declines. */
const providers = (first: string, second: string) =>
  edit(
    restarting,
    ['"Review", Hold, ["Charge"]', `"Review", Hold, ["${first}"]`],
    ["c.to.Charge(", `c.to.${first}(`],
    [
      '.state("Charge", Hold, ["Ship"])',
      `.state("${first}", Hold, ["Ship", "${second}"]).state("${second}", Hold, ["Ship"])`
    ],
    ['"Review", "Charge"]', '"Review", "Charge", "Wallet"]'],
    ["Review, Charge }", "Review, Charge, Wallet }"],
    [
      'const Charge = Order.task("Charge", (c) => Effect.as(work("charge", c, c.payload.cents), c.to.Ship(c.payload))).undo(undo)',
      `const ${first} = Order.task("${first}", (c) => Effect.map(work("charge", c, c.payload.cents), (answer) => (answer === "ok" ? c.to.Ship(c.payload) : c.to.${second}(c.payload)))).undo(undo)
const ${second} = Order.task("${second}", (c) => Effect.as(work("charge", c, c.payload.cents), c.to.Ship(c.payload))).undo(undo)`
    ]
  )

// biome-ignore format: One change per line is easier to scan.
export const phaseChanges: ReadonlyArray<SourceChange> = [
  ["no change", booking, booking],
  ["copies to a phase, in the same order", copies(withdraw + deadline), booking],
  ["copies with the deadline first, to a phase with the signal first", copies(deadline + withdraw), booking],
  ["copies with the signal first, to a phase with the deadline first", copies(withdraw + deadline), edit(booking, policy(deadline + withdraw))],
  ["copies with a deadline and then a reminder after a day, to a phase", copies(deadline + remind('"1 day"') + withdraw), members(remind('"1 day"'))],
  ["copies with a deadline and then a dated reminder, to a phase", copies(deadline + lastCall + withdraw), members(lastCall)],
  ["copies with a dated reminder and then a deadline, to a phase", copies(lastCall + deadline + withdraw), members(lastCall)],
  ["copies of which one forgot the deadline, to a phase", copies(withdraw + deadline, withdraw), booking],
  ["copies of which one has only a dated reminder, to a phase", copies(withdraw + deadline, lastCall + withdraw), members("", lastCall)],
  ["copies with durations, to a phase with a date of the payload", copies(withdraw + expire("5 days")), booking],
  ["copies with a reminder and a duration, to a phase with a date", copies(remind('"1 day"') + expire("5 days") + withdraw), members(remind('"1 day"'))],
  ["copies with durations, to a phase with a new required date", undated, booking],
  ["copies with durations, to a phase with a new date and a migration", undated, edit(booking, ...dated(["Details", "Review", "Charge", "Ship", "Transit"]))],
  ["copies with durations, to a phase with a new date that defaults to 0", undated, edit(booking, ["until: z.int()", "until: z.int().default(0)"])],
  ["copies with durations, to a phase with a new optional date", undated, edit(booking, ["until: z.int()", "until: z.int().optional()"], ["new Date(c.payload.until)", "new Date(c.payload.until ?? world.now() + 5 * day)"])],
  ["a phase back to copies", booking, copies(deadline + withdraw)],
  ["rename a phase", booking, edit(booking, ['"Holding"', '"Unpaid"'])],
  ["add a phase that only names states", booking, edit(booking, [phase, `${phase}.phase("Fulfilment", ["Ship", "Transit"])`])],
  ["a charge joins the phase", booking, edit(booking, ['["Details", "Review"]', '["Details", "Review", "Charge"]'], ["{ Details, Review }", "{ Details, Review, Charge }"], [", Charge, Ship", ", Ship"])],
  ["a new wait inside the phase", booking, edit(booking, ['.signal("Submit")', '.signal("Submit").signal("Choose")'], ['Hold, ["Review"])', 'Hold, ["Extras"]).state("Extras", Hold, ["Review"])'], ['["Details", "Review"]', '["Details", "Extras", "Review"]'], [details, `${details.replace("to.Review", "to.Extras")}\nconst Extras = ${waitIn("Extras", "Choose: (c) => c.to.Review(c.payload)")}`], ["{ Details, Review }", "{ Details, Extras, Review }"], ["Submit: undefined,", "Submit: undefined, Choose: undefined,"])],
  ["a member leaves, and has no deadline", booking, edit(booking, ...onlyDetails, reviewReleases, [review, review + withdraw])],
  ["a member leaves, and gets a week of its own", booking, edit(booking, ...onlyDetails, reviewReleases, [review, review + expire("7 days") + withdraw])],
  ["a member with a reminder leaves, and gets a week of its own", members(remind('"1 day"')), edit(booking, ...onlyDetails, reviewReleases, [details, details + remind('"1 day"')], [review, review + remind('"1 day"') + expire("7 days") + withdraw])],
  ["a member with a dated reminder leaves, and has no deadline", members("", lastCall), edit(booking, ...onlyDetails, reviewReleases, [review, review + lastCall + withdraw])],
  ["a member moves to a phase with a later deadline", twoPhases("Details, Review", "Transit"), twoPhases("Details", "Review, Transit")],
  ["the deadline comes two days later", booking, edit(booking, ["new Date(c.payload.until)", "new Date(c.payload.until + 2 * day)"])],
  ["the hold shrinks to two days", booking, edit(booking, ["world.now() + 5 * day", "world.now() + 2 * day"])],
  ["the deadline is removed", booking, edit(booking, policy(withdraw))],
  ["the deadline leads to a new exit", booking, edit(booking, lapsed, [phase, phase.replace('["Released"]', '["Released", "Lapsed"]')], ['c.to.Released("expired")', 'c.to.Lapsed("expired")'])],
  ["the phase leaves through a new state that apologises", booking, edit(booking, [phase, `.state("Sorry", z.string(), ["Released"])${phase.replace('["Released"]', '["Sorry"]')}`], ["c.to.Released(", "c.to.Sorry("], ["{ Reserve, ", `{ Reserve, Sorry: (c) => Effect.as(work("apologise", c), c.to.Released(c.payload)), `])],
  ["the phase gains a signal", booking, edit(booking, ['.signal("Submit")', '.signal("Submit").signal("Note")'], [".on({ Withdraw", ".on({ Note: (c) => c.stay(), Withdraw"])],
  ["the members gain a reminder after a day", booking, members(remind('"1 day"'))],
  ["the members gain a dated reminder", booking, members(lastCall)],
  ["the members lose their dated reminder", members(lastCall), booking],
  ["an outer phase with a signal", booking, edit(booking, ...outer(`.on({ Fraud: (c) => c.to.Lapsed("fraud") })`, [['.signal("Submit")', '.signal("Submit").signal("Fraud")']]))],
  ["an outer phase with a deadline", booking, edit(booking, ...outer(overall))],
  ["an outer phase with a deadline, around dated reminders", members(lastCall), edit(members(lastCall), ...outer(overall))],
  ["a shared deadline for all states becomes a phase's", edit(copies(withdraw + lastCall), ["Charge, Ship, Transit })", `Charge, Ship, Transit }, { except: ["Reserve", "Charge", "Ship", "Transit"], policy: (step) => step.after((c) => new Date(c.payload.until), (c) => c.to.Released("expired")) })`], ['  .start("Reserve")', '  .fallback(["Released"]).start("Reserve")']), members(lastCall)],
  ["a wait with a date of its own joins an outer phase with a deadline", datedTransit, edit(datedTransit, ...outer(overall.replace("10 * day", "30 * day")))],
  ["the charge moves before the review, in a phase that only rolls back", rollingBack, edit(rollingBack, ...chargeFirst)],
  ["the charge moves before the review, in a phase that can start again", restarting, edit(restarting, ...chargeFirst)],
  ["the charge moves behind the review, in a phase that can start again", edit(restarting, ...chargeFirst), restarting],
  ["the charge moves behind the review, in a phase that can ask for support", edit(escalating, ...chargeFirst), escalating],
  ["a phase with a dated reminder, back to copies with the deadline first", members(lastCall), copies(deadline + lastCall + withdraw)],
  ["two overlapping phases are applied in the other order", overlapping("Holding", "Open"), overlapping("Open", "Holding")],
  ["both dates beside each other move", members(lastCall), edit(members(lastCall), ["- 3 * day", "- 2 * day"], ["new Date(c.payload.until)", "new Date(c.payload.until + day)"])],
  ["a grace period: the reminder takes the deadline's date", members(lastCall), edit(members(lastCall), ["new Date(c.payload.until)", "new Date(c.payload.until + 2 * day)"], ["until - 3 * day", "until"])],
  ["two providers in a phase that can start again trade places", providers("Charge", "Wallet"), providers("Wallet", "Charge")],
  ["two members trade places", booking, edit(booking, ...swapMembers)],
  ["two members that store something trade places", edit(booking, ...signs), edit(booking, ...swapMembers.slice(0, 4), [details, signs[0]![1].replace("to.Review", "to.Charge")], [review, signs[1]![1].replace("to.Charge", "to.Details")])]
]

/** Reports a mistake inside a phase only where it is, and not again in the call that takes the phase's handlers. */
import { Workflow } from "sluice"
import { Cart, drop, Fill, Quote } from "../right/phases.ts"

const rest = Cart.handlers({ Charge: ({ to }) => to.Paid() })

Cart.implement({
  // expect: "returns a function instead"
  ...Workflow.phase(Cart, "Open", { Fill, Quote: ({ to }) => to.Charge }, (step) => step.catch(drop)),
  ...rest
})

Cart.implement({
  // expect: "must return a transition on every path"
  ...Workflow.phase(Cart, "Open", { Fill, Quote: async () => {} }, (step) => step.catch(drop)),
  Charge: ({ to }) => to.Paid()
})

Cart.implement({
  // expect: "declares the target 'Charge'"
  ...Workflow.phase(Cart, "Open", { Fill, Quote: ({ to }) => to.Dropped("") }, (step) => step.catch(drop)),
  ...rest
})

Cart.implement({
  // expect: "is not assignable to parameter of type 'number'"
  ...Workflow.phase(Cart, "Open", { Fill, Quote: ({ to }) => to.Charge("1") }, (step) => step.catch(drop)),
  ...rest
})

Cart.implement({
  // expect: "this handler is for state 'Fill', not for 'Quote'"
  ...Workflow.phase(Cart, "Open", { Fill, Quote: Fill }, (step) => step.catch(drop)),
  ...rest
})

Cart.implement({
  // expect: "has no handler for its state 'Quote'"
  ...Workflow.phase(Cart, "Open", { Fill }, (step) => step.catch(drop)),
  ...rest
})

Cart.implement({
  // expect: "has no handler for its state 'Fill'"
  ...Workflow.phase(Cart, "Open", { Quote: ({ to }) => to.Charge(1) }, (step) => step.catch(drop)),
  ...rest
})

Cart.implement({
  // expect: "'Charge' is not a state of the phase 'Open'"
  ...Workflow.phase(Cart, "Open", { Fill, Quote, Charge: ({ to }) => to.Paid() }, (step) => step.catch(drop)),
  ...rest
})

Cart.implement({
  // expect: '"Opne"'
  ...Workflow.phase(Cart, "Opne", { Fill, Quote: ({ to }) => to.Charge(1) }, (step) => step),
  ...rest
})

Cart.implement({
  // expect: "its policy never goes there"
  ...Workflow.phase(Cart, "Open", { Fill, Quote: ({ to }) => to.Charge(1) }, (step) => step),
  ...rest
})

Cart.implement({
  // expect: "its policy never goes there"
  ...Workflow.phase(Cart, "Open", { Fill, Quote }, (step) => step.on({ Cancel: ({ stay }) => stay() })),
  ...rest
})

Cart.implement({
  ...Workflow.phase(Cart, "Open", { Fill, Quote: ({ to }) => to.Charge(1) }, (step) =>
    // expect: "returns a function instead"
    step.on({ Cancel: ({ to }) => to.Dropped })
  ),
  ...rest
})

Cart.implement({
  // expect: "a duration would restart"
  ...Workflow.phase(Cart, "Open", { Fill, Quote: ({ to }) => to.Charge(1) }, (step) => step.after("1 day", drop)),
  ...rest
})

Cart.implement(
  Workflow.phase(
    Cart,
    "Unpaid",
    {
      // expect: "returns a function instead"
      ...Workflow.phase(Cart, "Open", { Fill, Quote: ({ to }) => to.Charge }, (step) => step.catch(drop)),
      Charge: ({ to }) => to.Paid()
    },
    (step) => step.on({ Next: ({ stay }) => stay() })
  )
)

Cart.implement(
  // expect: "returns a function instead"
  Cart.merge([Workflow.phase(Cart, "Open", { Fill, Quote: ({ to }) => to.Charge }, (step) => step.catch(drop)), rest])
)

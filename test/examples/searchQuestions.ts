/**
 * Questions that users of Temporal, XState, Effect and Inngest might ask the manual's search. Each has its keywords, a
 * sentence, and a pattern for the pages that answer it. The questions are model-written and model-labelled.
 */
export type Question = readonly [keywords: string, sentence: string, pages: RegExp]

/** The search's options were tuned on these. */
export const tuningQuestions: ReadonlyArray<Question> = [
  ["interrupt losing branches", "How do I interrupt the losing branches?", /#branches-are-fibers/],
  ["changelog", "Where is the changelog?", /CHANGELOG\.html/],
  ["exponential backoff", "How do I retry with exponential backoff?", /guide\/retries|policies|#retrypolicyoptions/],
  ["activity", "What is the equivalent of an activity?", /temporal|effect-workflow/],
  ["continue as new", "How do I continue as new?", /temporal/],
  ["heartbeat", "How does a long activity send a heartbeat?", /temporal/],
  [
    "query workflow state",
    "How do I query the state of a running workflow?",
    /temporal|runs.html#managing|#(runs)?get$/
  ],
  ["workflow versioning", "How do I change a workflow while runs are in flight?", /deploys|versions/],
  [
    "cancel workflow",
    "How do I cancel a running workflow?",
    /reference\/runs|dashboard.html#(retry|from)|#(runs)?cancel$/
  ],
  ["saga compensation", "How do I roll back earlier steps when one fails?", /sagas|compensation.html/],
  ["cron schedule", "How do I run a workflow every night?", /cron.html|reference\/scheduler/],
  ["child workflow", "How do I start a child workflow?", /child-workflows/],
  ["durable sleep", "How do I sleep for three days?", /signals.html|temporal|inngest/],
  ["time skipping test", "How do I skip time in a test?", /(guide|reference)\/testing|#test-three/],
  ["human approval", "How do I wait for a human to approve something?", /guide\/(signals|start)|approv/],
  ["guard condition", "How do I make a transition conditional?", /xstate|guide\/states/],
  ["nested states", "Can I have hierarchical states?", /xstate|phases/],
  ["parallel states", "How do I run several things in parallel?", /parallel.html|xstate|reference\/joins/],
  ["context assign", "How do I share data between states?", /xstate|#where-data-lives|#the-store/],
  ["visualize", "How can I visualize my state machine?", /diagram|xstate/],
  ["dependency injection", "How do I provide a service to a handler?", /guide\/effect/],
  ["typed errors", "How do I catch a typed error?", /guide\/(effect|retries)|policies|catchtag/],
  ["opentelemetry tracing", "How do I export traces to OpenTelemetry?", /monitoring|reference\/events|observability/],
  ["fan out", "How do I fan out over a list of items?", /parallel.html|reference\/joins|#definitionforeach/],
  ["throttle", "How do I rate limit calls to an API?", /queues|policies|inngest/],
  ["debounce", "How do I debounce events?", /debounce|inngest/],
  ["vercel", "Can I deploy to Vercel?", /serverless|platforms|frameworks/],
  ["workflow update", "How do I get a response from a signal?", /temporal|signals.html/],
  [
    "reset workflow",
    "How do I rerun a failed workflow from an earlier step?",
    /dashboard|reference\/runs|#choosing-where|#(runs)?(fork|retry)$/
  ],
  ["task queue", "How do I route work to specific workers?", /temporal|queues/],
  ["scale workers", "How do I scale horizontally?", /databases|postgresql|capacity|temporal/],
  [
    "workflow id reuse",
    "What happens if I start the same workflow twice?",
    /runs.html#ids|#kill-it|#(runs)?start$|runidinuse/
  ],
  ["event history", "Where can I see the history of an execution?", /temporal|dashboard|history|cli.html/],
  ["payload size limit", "How large can a payload be?", /limits.html|values.html|payloadlimit|payloadtoolarge/],
  ["dead letter", "What happens when all retries are exhausted?", /guide\/(retries|money)|failures.html|blocked/],
  ["pause workflow", "Can I pause and resume a workflow?", /paus|resume/],
  ["polling", "How do I poll an external job until it finishes?", /poll/],
  ["prometheus metrics", "How do I monitor workflows in production?", /monitoring|metrics/],
  ["interceptor middleware", "How do I wrap every step with logging?", /#shared-policy|observer|events.html/],
  ["exactly once", "Can a step run more than once?", /crashes.html|guarantees|twice|repeated|exactly-once/],
  ["self transition", "How do I write a loop?", /guide\/states|loop/],
  ["react hook", "Can I use it with React?", /xstate|browser/],
  ["spawn actor", "How do I invoke a promise from a state?", /xstate|#async-functions/],
  [
    "subscribe state changes",
    "How do I listen for state changes?",
    /xstate|#watch-a-run|events.html|#the-handle|follow/
  ],
  ["history state", "Are history states supported?", /xstate/],
  ["TestClock", "Does it work with TestClock?", /guide\/effect|testing.html/],
  ["schema validation", "Is the input validated at runtime?", /values.html|#what-types-cannot-see|decodeinput/],
  [
    "defect die",
    "What is the difference between a failure and a defect?",
    /#which-errors|failures.html|glossary|handlers.html#errors/
  ],
  ["effect cluster workflow", "How is this different from @effect/workflow?", /effect-workflow/],
  [
    "background job",
    "Can I delay the start of a job until tomorrow?",
    /queues|signals.html#sleep|optionsat$|background/
  ],
  ["outbox transaction", "How do I enqueue a job in my database transaction?", /transaction/],
  ["progress", "How do I report progress to the user?", /events.html|streams.html|progress|temporal|#builderevent/]
]

/**
 * The options were not tuned on these, but the manual has gained words that they missed. They guard against regressions.
 * To judge the search, write new questions.
 */
export const controlQuestions: ReadonlyArray<Question> = [
  ["non-retryable error", "How do I mark an error as non-retryable?", /guide\/retries|temporal|inngest|policies/],
  [
    "signal with start",
    "How do I signal a workflow and start it if it is not running?",
    /signals.html|temporal|signalstart/
  ],
  ["search attributes", "How do I find workflows by customer?", /temporal|queues|dashboard/],
  ["determinism replay", "Does my workflow code have to be deterministic?", /temporal|crashes.html|overview|inngest/],
  ["start to close timeout", "How do I set a timeout on a step?", /guide\/retries|temporal|policies|#tasktimeout/],
  ["encrypt payloads", "How can I encrypt the data in the database?", /codec|encrypt|secret/],
  ["web ui", "Is there a web UI to look at my workflows?", /dashboard/],
  ["graceful shutdown worker", "How do I shut down a worker gracefully?", /#stop-a-process|shut/],
  ["retention period", "How long are finished workflows kept?", /retention|keep$|delet|old-runs/],
  ["mock activities", "How do I mock a step in a unit test?", /testing.html/],
  ["delayed transition", "How do I leave a state after a delay?", /signals.html|xstate|#taskafter/],
  ["entry exit actions", "Can I run an action when a state is entered?", /xstate/],
  ["persist snapshot localStorage", "How do I persist a machine in the browser?", /browser|xstate|durable-memory/],
  [
    "final state output",
    "How do I get the result when the machine is done?",
    /guide\/states|xstate|#(runs)?wait$|#builderexit/
  ],
  ["send event", "How do I send an event to a running machine?", /signals.html|xstate/],
  ["fiber interruption", "Are the losers of a race interrupted?", /guide\/(parallel|effect)|reference\/joins/],
  ["scope finalizer", "When are the resources of a step released?", /guide\/effect|reference\/handlers/],
  [
    "retry Schedule",
    "Can I use an Effect Schedule for retries?",
    /guide\/(retries|effect)|policies|#taskretry|#retrypolicy/
  ],
  ["HttpApi", "How do I expose a workflow through HttpApi?", /\/http.html/],
  ["circuit breaker", "How do I add a circuit breaker?", /policies|guard.html/],
  ["waitForEvent", "How do I wait for a webhook?", /inngest|signals.html|webhook/],
  ["concurrency key", "How do I limit concurrency per user?", /queues|inngest/],
  ["idempotency", "How do I avoid charging a customer twice?", /crashes.html|keys.html|money/],
  ["priority", "Can some runs have a higher priority than others?", /queues|priority/],
  ["stream llm tokens", "How do I stream tokens from an LLM to the client?", /agents|streams.html|support-agent/]
]

export { type ApprovalOptions, makeApproval } from "./approval.ts"
export { makeQuorum, type QuorumOptions } from "./quorum.ts"

/** One-sentence summaries of the numbered design rules that this page cites. */
export const rules: Readonly<Record<string, string>> = {
  R1: "Ballots are ordered by epoch, counter and proposer. An acceptor serves only ballots of its adopted epoch.",
  R2: "Every message carries its epoch and configuration. Messages from another epoch are refused.",
  R3: "A configuration is adopted only after it is chosen, in the order of the configuration chain, and durably.",
  R4: "Adoption is a barrier: after it, no request from an older epoch is processed.",
  R5: "The key list must come from a majority of the old set, and only from stores that adopted exactly this epoch.",
  R6: "For each key, the record with the highest ballot, even a tombstone, is written to a majority of the new set.",
  R7: "A copied record never replaces a record with a higher ballot.",
  R9: "Only the coordinator that completed the whole catch-up of an epoch may commit the new set.",
  R10: "During a joint epoch, a majority of the old set alone decides the configuration, so a change to a failed new set can be aborted.",
  R11: "Success is reported, and removed members are told to stop, only after a majority of the new set has adopted the configuration.",
  R12: "Members are identified by store ID. A node that has lost its disk is a different member.",
  R14: "A delete leaves a tombstone, which is collected only after every member has it, in a stable epoch.",
  R15: "A ballot is never used for two values. A round that fails to reach a quorum discards its ballot.",
  R18: "A response is sent only after all earlier writes are synced to disk.",
  R19: "A corrupt record is never skipped: the store refuses to vote.",
  R20: "Counters stay far below the largest safe integer. An implausibly large jump is refused.",
};

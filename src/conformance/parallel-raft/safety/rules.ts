/** The safety properties, most severe first, each with its source. Most are invariants of `spec/parallel-raft`. */
export const SAFETY_RULES = {
  StateMachineSafety: 'PolarFS §4.4: two nodes never execute different entries at the same index.',
  ConflictsInOrder: 'PolarFS §4.2: every node executes conflicting entries in log order.',
  StateHash: 'Nodes that have executed the same entries have the same state.',
  LeaderCompleteness: 'PolarFS §4.3: a merged log has every entry that was committed in earlier terms.',
  ElectionSafety: 'Raft §5.2: a term has at most one leader.',
  AcknowledgedIsDurable: 'PolarFS §4.2: a node acknowledges an entry only after the entry is durable.',
} as const;

export type SafetyRule = keyof typeof SAFETY_RULES;

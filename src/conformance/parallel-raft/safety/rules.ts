/** The safety properties, most severe first. Most are invariants of `spec/parallel-raft`. */
export const SAFETY_RULES = {
  StateMachineSafety: {
    section: 'PolarFS §4.4',
    statement: 'Two nodes never execute different entries at the same index.',
  },
  ConflictsInOrder: { section: 'PolarFS §4.2', statement: 'Every node executes conflicting entries in log order.' },
  StateHash: { section: '', statement: 'Nodes that have executed the same entries have the same state.' },
  LeaderCompleteness: {
    section: 'PolarFS §4.3',
    statement: 'A merged log has every entry that was committed in earlier terms.',
  },
  ElectionSafety: { section: 'Raft §5.2', statement: 'A term has at most one leader.' },
  AcknowledgedIsDurable: {
    section: 'PolarFS §4.2',
    statement: 'A node acknowledges an entry only after the entry is durable.',
  },
} as const;

export type SafetyRule = keyof typeof SAFETY_RULES;

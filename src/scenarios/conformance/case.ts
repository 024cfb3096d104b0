import type { FaultKind, ScriptSettings, StepSettings } from 'assay/plugin';

/** A situation in which one rule of Raft alone stands between the cluster and a violation. */
export interface CaseDefinition {
  readonly name: string;
  readonly rule: string;
  /** Of the Raft paper, unless it says "thesis". */
  readonly section: string;
  /** The properties whose ticks need the case. */
  readonly properties: readonly (
    | 'ElectionSafety'
    | 'VoteOnce'
    | 'CommitQuorum'
    | 'LogMatching'
    | 'LeaderCompleteness'
    | 'StateMachineSafety'
    | 'Linearizability'
  )[];
  /** The rules of the specification that say the same. It does not pass if the messages show a departure from one. */
  readonly specifiedBy?: ScriptSettings['rules'];
  /** Steps in Raft's words, or several ways into the situation. */
  readonly script: string | readonly string[];
  /** The guards and defects of `spec/raft` that it stands for. */
  readonly covers?: readonly string[];
  readonly settings?: StepSettings;
}

export interface ConformanceCase extends CaseDefinition {
  readonly script: string;
  readonly nodes: number;
  /** The faults without which it has no way into its situation. */
  readonly needs: readonly FaultKind[];
}

/** Two ways to let the others go on without S1. A leader that checks its quorum stays in office only if it is paused. */
export function behindLeader(meanwhile: string, afterwards: string): string[] {
  return [`${meanwhile}; ${afterwards}`, `S1 pauses; ${meanwhile}; S1 resumes; ${afterwards}`];
}

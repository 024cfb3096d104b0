import type { Rule } from '../specification.js';

/**
 * The statements of PBFT's state and step invariants, which all concern honest replicas. Section numbers refer to
 * Castro and Liskov, "Practical Byzantine Fault Tolerance" (OSDI '99).
 */
export const INVARIANT_RULES = {
  Agreement: {
    section: '§4.5.1',
    statement: 'No two honest replicas commit or execute different requests at the same sequence number.',
  },
  AppliedContiguous: {
    section: '§4.2',
    statement: 'An honest replica executes all sequence numbers in order, starting at 1, without gaps.',
  },
  ExactlyOnce: {
    section: '§4.1, §4.2',
    statement: 'An honest replica executes each request of a client at most once. Timestamps identify requests.',
  },
  Validity: {
    section: '§4.2',
    statement: 'An honest replica accepts and executes only requests that a client signed, and the null request.',
  },
  PreparedUnique: {
    section: '§4.2',
    statement:
      'For each view and sequence number, only one digest can prepare, and no honest replica signs two digests.',
  },
  CommittedImpliesPrepared: {
    section: '§4.2',
    statement:
      'A request that is committed-local at an honest replica has prepared at f+1 honest replicas. A replica also counts if its stable checkpoint covers the request.',
  },
  NewViewJustified: {
    section: '§4.4, §4.5.1',
    statement:
      'If a request is committed-local in a view, every later view that an honest replica enters begins with a pre-prepare for the request, or with a stable checkpoint that covers the request.',
  },
  NewViewRecomputable: {
    section: '§4.4',
    statement:
      'The pre-prepares in the NEW-VIEW of an honest primary follow from its VIEW-CHANGEs, which are from a quorum.',
  },
  StableCheckpointCert: {
    section: '§4.3',
    statement: 'If a checkpoint is stable at an honest replica, a quorum has sent CHECKPOINTs with its digest.',
  },
  ReplyCertificate: {
    section: '§4.1',
    statement:
      'A client accepts a result that f+1 replicas sent. An honest replica computed it, and no client accepts another result for that request.',
  },
  ViewMonotonic: {
    section: '§4.4',
    statement: 'An honest replica never goes back to an earlier view.',
  },
  NoVoteAfterViewChange: {
    section: '§4.4',
    statement:
      'After its VIEW-CHANGE for a later view, an honest replica sends nothing in the earlier view. The VIEW-CHANGE lists everything that prepared above its stable checkpoint.',
  },
  WatermarksHold: {
    section: '§4.2, §4.3',
    statement:
      'An honest replica accepts only sequence numbers between its watermarks, and discards nothing above the low watermark. The watermarks never decrease.',
  },
} as const satisfies Record<string, Omit<Rule, 'name'>>;

export type InvariantRuleName = keyof typeof INVARIANT_RULES;

/** Looks up an invariant's section and statement by its name. */
export function invariantRule(name: InvariantRuleName): Rule {
  return { name, ...INVARIANT_RULES[name] };
}

// The one table of the unknown runs that a command may tolerate.
import type { BackendTraits } from '../../core/contracts/traits.js';
import type { TallyRow, UnknownReason } from '../store/campaign-record.js';

interface Unknown {
  /** Follows a number of runs: "3 with too little evidence". */
  readonly words: string;
  /** Whether a random sample may have such runs, and still be valid. */
  readonly isTolerated: boolean;
  /** Where another run may take the place of a required one, because that cannot hide a bug. Default: nowhere. */
  readonly isRepeated?: 'always' | 'in-real-time';
}

/** If a run is unknown for several reasons, the first of this table counts. Possible bugs come before bad luck. */
export const UNKNOWN_POLICIES: Readonly<Record<UnknownReason['reason'], Unknown>> = {
  harness: { words: 'that Assay could not finish', isTolerated: false },
  'not-deterministic': { words: 'not deterministic', isTolerated: false },
  spun: { words: 'with a node in a busy loop', isTolerated: false },
  'gave-up': { words: 'that gave up a wait early', isTolerated: true },
  'cut-off': { words: 'cut off', isTolerated: true },
  'node-not-back': { words: 'with a node that did not come back', isTolerated: false },
  // Unless the check is one of safety: see `mayBeBug`.
  undecided: { words: 'undecided', isTolerated: true },
  overloaded: { words: 'with slow service on an overloaded machine', isTolerated: true, isRepeated: 'always' },
  // A busy machine can spoil a probe. In virtual time, the system or the fault is wrong.
  'probe-failed': {
    words: 'with a fault or heal that could not be confirmed',
    isTolerated: true,
    isRepeated: 'in-real-time',
  },
  'thin-evidence': { words: 'with too little evidence', isTolerated: true, isRepeated: 'always' },
  'no-start': { words: 'in a size of cluster that does not start', isTolerated: true },
  excused: { words: 'with slow service under a heavy load', isTolerated: true },
};

type Reason = Pick<TallyRow, 'reason' | 'isSafety'>;

/** Whether the run may have had a violation that Assay could not prove. Such a run is stored, and never tolerated. */
export function mayBeBug(why: Reason | undefined): boolean {
  return why?.reason === 'node-not-back' || why?.isSafety === true;
}

/** Whether a random sample may have a run that is unknown for this reason. */
export function isTolerated(why: Reason): boolean {
  return UNKNOWN_POLICIES[why.reason ?? 'undecided'].isTolerated && !mayBeBug(why);
}

/** Whether another run may take the place of one that is unknown for this reason. */
export function mayRepeat(why: Reason | undefined, { virtualTime }: Pick<BackendTraits, 'virtualTime'>): boolean {
  const where = why?.reason && UNKNOWN_POLICIES[why.reason].isRepeated;
  return where === 'always' || (where === 'in-real-time' && !virtualTime);
}

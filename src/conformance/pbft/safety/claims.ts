import { showTime } from '../../../core/kernel/units.js';
import { NO_INDEX } from '../../trace-reader.js';
import { mismatchOf } from '../mismatch.js';
import type { Replica } from './replica.js';
import type { Replicas } from './replicas.js';
import type { SafetyRule } from './rules.js';
import {
  ACCEPTED,
  COMMIT_SENT,
  EXECUTED,
  type PendingClaim,
  PREPARE_SENT,
  PREPARED,
  type SequenceFacts,
} from './sequence.js';

/**
 * Checks a claim that the replica `told` makes about the replica `by`, for example that `by` sent a COMMIT. `what` says
 * which action is claimed. If `by` is honest, its trace must show that action.
 *
 * If events are in order, the action must already have been seen. Otherwise it may appear later in the trace, so the
 * check is deferred.
 */
export function checkClaim(
  cluster: Replicas,
  facts: SequenceFacts,
  rule: SafetyRule,
  by: Replica,
  what: number,
  { view, digest }: { readonly view: number; readonly digest: string },
  told: Replica,
): void {
  if (by.turned || facts.has(by, view, digest, what)) return;
  const open = { rule, by, what, view, digest, told, timeUs: cluster.nowUs };
  if (cluster.inOrder) fail(cluster, facts, open);
  else facts.claims.push(open);
}

/**
 * Checks the pending claims about a sequence number. Called before its facts are forgotten, and at the end of the
 * trace. Before the end, a vote also counts if the replica has decided on it but not sent it yet, because the send may
 * be waiting for the disk.
 */
export function settleClaims(cluster: Replicas, facts: SequenceFacts, isEnd: boolean): void {
  for (const open of facts.claims) {
    const { by, view, digest, what } = open;
    if (facts.has(by, view, digest, what)) continue;
    const decided = what === COMMIT_SENT ? PREPARED : what === PREPARE_SENT ? ACCEPTED : undefined;
    if (!isEnd && decided !== undefined && facts.has(by, view, digest, decided)) continue;
    fail(cluster, facts, open);
  }
}

function fail(cluster: Replicas, facts: SequenceFacts, open: PendingClaim): void {
  const { sequence } = facts;
  const { rule, by, what, view, digest, told, timeUs } = open;
  // Accept the claim if the replica's stable checkpoint covers this sequence number: it then no longer needs to prepare
  // it.
  if (what === PREPARED && by.stable >= sequence) return;
  const did = mismatchOf(open, facts.allDone(by, what));
  cluster.suspect(
    rule,
    by,
    by === told
      ? `${told.id} committed sequence number ${sequence} in view ${view} ${did ? `after having prepared it ${did.brief}` : 'without having prepared it'}`
      : `${told.id} counts a vote from ${by.id} for sequence number ${sequence}${inViewPhrase(view)}, but ${by.id} ${did ? `${DEEDS[what]} only ${did.brief}` : `never ${DEEDS[what]}`}`,
    [told, by],
    [
      `${showTime(timeUs)}: ${told.id} marked sequence number ${sequence}${inViewPhrase(view)} as ${phaseOf(what)} with digest ${digest}, counting a vote from ${by.id}.`,
      `${by.id} is honest, and its trace ${did ? `shows that it ${DEEDS[what]} ${did.exact}` : `does not show that it ${DEEDS[what]}`}.`,
    ],
    timeUs,
  );
}

const DEEDS: Readonly<Record<number, string>> = {
  [ACCEPTED]: 'proposed it',
  [PREPARED]: 'prepared it',
  [PREPARE_SENT]: 'sent a PREPARE for it',
  [COMMIT_SENT]: 'sent a COMMIT for it',
  [EXECUTED]: 'executed it',
};

function phaseOf(what: number): string {
  if (what === EXECUTED) return 'decided';
  return what === ACCEPTED || what === PREPARE_SENT ? 'prepared' : 'committed-local';
}

/** " in view 3", or an empty string if the fact holds in all views. */
export function inViewPhrase(view: number): string {
  return view === NO_INDEX ? '' : ` in view ${view}`;
}

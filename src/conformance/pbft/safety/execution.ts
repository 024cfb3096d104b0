import type { PbftStep } from '../../../core/history/pbft/steps.js';
import { showTime } from '../../../core/kernel/units.js';
import { NO_INDEX } from '../../trace-reader.js';
import { checkClaim } from './claims.js';
import type { PbftSafetyState } from './cluster.js';
import { checkReceived } from './received-votes.js';
import type { Replica } from './replica.js';
import { sameRequests } from './request-facts.js';
import { describeRequests } from './request-words.js';
import { DECISION_HEARD, EXECUTED, type Execution, type SequenceFacts } from './sequence.js';
import { checkDistinctVoters, recordDecision } from './slots.js';

/** Checks the rules AppliedContiguous, Agreement, ExactlyOnce, Validity and StateHash. */
export function checkExecution(
  cluster: PbftSafetyState,
  replica: Replica,
  { sequence, digest, requests, skipped, stateHash }: PbftStep & { readonly name: 'Execute' },
): void {
  if (sequence !== replica.executed + 1) {
    cluster.report(
      'AppliedContiguous',
      `${replica.id} executed sequence number ${sequence} after ${replica.executed}`,
      [replica],
      [
        `${replica.id} had executed everything up to sequence number ${replica.executed}.`,
        `${showTime(cluster.nowUs)}: it executed ${sequence} next.`,
      ],
    );
  }
  replica.executed = sequence;
  const facts = cluster.sequence(sequence);
  if (facts !== undefined) {
    facts.did(replica, NO_INDEX, digest, EXECUTED);
    recordDecision(cluster, facts, { digest, by: replica, timeUs: cluster.nowUs, how: 'executed' });
    const execution = { requests, skipped, by: replica, timeUs: cluster.nowUs };
    if (facts.execution === undefined) {
      facts.execution = execution;
      cluster.requests.executes(cluster, replica, sequence, digest, requests, skipped);
    } else if (facts.decision?.digest === digest) sameExecution(cluster, facts, facts.execution, execution);
  }
  checkStateHash(cluster, replica, sequence, stateHash, 'executed everything up to');
}

/** Checks the rules DecisionAuthentic and Agreement. */
export function learnDecision(
  cluster: PbftSafetyState,
  replica: Replica,
  { sequence, digest, by }: PbftStep & { readonly name: 'LearnDecision' },
): void {
  const { weak } = cluster.quorums;
  checkDistinctVoters(
    cluster,
    replica,
    by,
    `accepted the decision for sequence number ${sequence}`,
    'DecisionAuthentic',
    weak,
  );
  const facts = cluster.sequence(sequence);
  if (facts === undefined) return;
  const decision = { view: NO_INDEX, sequence, digest };
  for (const id of by) {
    const voter = cluster.named(id);
    if (voter === undefined) continue;
    checkReceived(cluster, facts, replica, voter, DECISION_HEARD, decision);
    checkClaim(cluster, facts, 'DecisionAuthentic', voter, EXECUTED, decision, replica);
  }
  recordDecision(cluster, facts, { digest, by: replica, timeUs: cluster.nowUs, how: 'learnt' });
}

/**
 * Checks the rule Agreement for one batch: all replicas must execute the same requests of it, and skip the same ones.
 */
function sameExecution(
  cluster: PbftSafetyState,
  { sequence }: SequenceFacts,
  known: Execution,
  other: Execution,
): void {
  if (sameRequests(known.requests, other.requests) && sameRequests(known.skipped, other.skipped)) return;
  cluster.report(
    'Agreement',
    `${other.by.id} executed different requests at sequence number ${sequence} than ${known.by.id}`,
    [known.by, other.by],
    [
      `${showTime(known.timeUs)}: ${known.by.id} executed ${describeRequests(known.requests)} and skipped ${describeRequests(known.skipped)}.`,
      `${showTime(other.timeUs)}: ${other.by.id} executed ${describeRequests(other.requests)} and skipped ${describeRequests(other.skipped)}.`,
    ],
    other.timeUs,
    [known, other].flatMap(({ requests, skipped }) => [...requests, ...skipped]),
  );
}

/** Checks the rule StateHash: after each sequence number, all replicas must have the same state. */
export function checkStateHash(
  cluster: PbftSafetyState,
  replica: Replica,
  sequence: number,
  hash: number,
  did: string,
): void {
  const other = cluster.states.compare(sequence, hash, replica.id, cluster.nowUs, 'applied');
  if (other === undefined) return;
  cluster.report(
    'StateHash',
    `${replica.id} has a different state after sequence number ${sequence} than ${other.node}`,
    [replica, ...cluster.all.filter(({ id }) => id === other.node)],
    [
      `${showTime(other.timeUs)}: the state of ${other.node} after sequence number ${sequence} was ${other.hash.toString(16)}.`,
      `${showTime(cluster.nowUs)}: ${replica.id} ${did} ${sequence}; its state was ${hash.toString(16)}.`,
    ],
  );
}

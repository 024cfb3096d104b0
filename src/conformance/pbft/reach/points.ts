import type { CoverageClass } from '../../../core/contracts/coverage.js';

function outcome(
  name: string,
  source: string,
  statement: string,
  extra: Pick<CoverageClass, 'rarity' | 'by'> = {},
): CoverageClass {
  return { kind: 'outcome', name, statement, source, ...extra };
}

/**
 * A coverage point that is reached when a traitor's invalid message arrives at an honest replica, which must reject it.
 */
function guard(name: string, source: string, statement: string): CoverageClass {
  return { ...outcome(name, source, statement), by: 'byzantine', guard: true };
}

function action(name: string, source: string, statement: string): CoverageClass {
  return { kind: 'action', name, statement, source };
}

/**
 * The coverage points of a PBFT trace, in the order that reports list them: rarest first. Only steps of honest replicas
 * count.
 */
export const COVERAGE_POINTS = {
  carriedConflict: outcome(
    'view begins with another digest than accepted',
    '§4.4',
    'A new view replaces a digest that a replica had accepted with a different digest or the null request.',
  ),
  equivocationSeen: guard(
    'two proposals for one sequence number',
    '§4.2',
    'A backup receives a second, different pre-prepare from the primary for the same view and sequence number.',
  ),
  backupProposed: guard(
    'proposal of a backup',
    '§4.2',
    'A replica receives a pre-prepare whose author is not the primary of its view.',
  ),
  otherVote: guard(
    'vote for another digest',
    '§4.2',
    "A replica receives a traitor's PREPARE or COMMIT whose digest differs from the digest that the replica accepted in that view.",
  ),
  otherCheckpoint: guard(
    'checkpoint of another state',
    '§4.3',
    "A replica receives a traitor's CHECKPOINT whose digest differs from the replica's own.",
  ),
  backupBeganView: guard(
    'NEW-VIEW of a backup',
    '§4.4',
    'A replica receives a NEW-VIEW whose author is not the primary of that view.',
  ),
  newViewInvalid: guard(
    'invalid NEW-VIEW',
    '§4.4',
    'A replica receives a NEW-VIEW for a view that it could enter, but the VIEW-CHANGEs in the message do not justify that NEW-VIEW.',
  ),
  batchMissing: outcome(
    'new view proposes an unknown batch',
    '§4.4',
    'A replica accepts a pre-prepare from a NEW-VIEW, but does not have the proposed batch.',
  ),
  batchFetched: outcome('batch fetched', '§4.4', 'A replica receives a batch whose digest it had accepted before.'),
  decisionLearnt: outcome(
    'decision accepted from others',
    'Berger et al. 2021',
    'A replica outside the current view executes a batch because f+1 other replicas have executed it.',
  ),
  nullAccepted: outcome(
    'null request in a gap',
    '§4.4',
    'A new view begins with the null request at a sequence number for which nothing had prepared.',
  ),
  nullExecuted: outcome('null request executed', '§4.4', 'A replica executes the null request, which has no effect.'),
  viewChangeInvalid: guard(
    'invalid VIEW-CHANGE',
    '§4.4',
    'A replica receives a VIEW-CHANGE whose certificates do not prove its content.',
  ),
  newViewAfterNewView: outcome(
    'consecutive view changes',
    '§4.5.2',
    'A replica gives up waiting for a view and starts a view change for the next view.',
  ),
  joined: outcome(
    'view change joined',
    '§4.5.2',
    'A replica starts a view change because f+1 other replicas have sent VIEW-CHANGEs.',
  ),
  enteredUnasked: outcome(
    'view entered without a view change',
    '§4.4',
    'A replica that did not start a view change receives a NEW-VIEW and enters that later view.',
  ),
  carried: outcome(
    'prepared batch carried into a view',
    '§4.4',
    'A new view begins with a batch that had prepared in an earlier view.',
    { rarity: 'uncommon', by: 'kill' },
  ),
  beganBeyond: outcome(
    'view begins with a later checkpoint',
    '§4.4',
    'A replica enters a view before it has reached the stable checkpoint from which the view starts.',
  ),
  stateInstalled: outcome(
    'state installed',
    '§4.3',
    'A replica that has fallen behind installs the state of a stable checkpoint from another replica.',
    { rarity: 'uncommon', by: 'kill' },
  ),
  behind: outcome(
    'checkpoint above the watermarks',
    '§4.3',
    'A replica receives a CHECKPOINT above its high watermark, because it has fallen behind.',
  ),
  requestSkipped: outcome(
    'request ordered twice, executed once',
    '§4.1',
    'A batch contains a request that was executed before.',
  ),
  voteSentAgain: outcome(
    'vote sent again',
    'thesis §4.5',
    'A replica sends a vote again, because another replica may lack it.',
  ),
  restartPrepared: outcome(
    'restart with prepared batches',
    'thesis §4.1',
    'After a restart, a replica recovers batches that it had prepared above its stable checkpoint.',
  ),
  restartWaiting: outcome(
    'restart between two views',
    'thesis §4.1',
    'A replica restarts after its VIEW-CHANGE and waits for the next view.',
  ),
  turned: action('replica turned traitor', '§2', 'A replica becomes a traitor.'),
  viewChanged: action('view entered', '§4.4', 'A replica enters any view after the initial view.'),
  viewChangeStarted: action('view change started', '§4.4', 'A replica leaves its view with a VIEW-CHANGE.'),
  checkpointStable: action('checkpoint stable', '§4.3', 'A replica declares a checkpoint stable.'),
  executed: action('batch executed', '§4.2', 'A replica executes a batch.'),
  restarted: action('replica restarted', 'thesis §4.1', 'A replica restarts.'),
} as const satisfies Record<string, CoverageClass>;

export type CoverageKey = keyof typeof COVERAGE_POINTS;

// The properties that Assay's own checks judge. The manual's table is generated from these lists.
import { inManual, inSpec } from './property.js';

export { OF_RAFT, OF_RAFT_MESSAGES } from './raft-properties.js';

/** What clients see. */
export const OF_CLIENTS = {
  linearizability: inManual(
    'Linearizability',
    'linearizability',
    'Each operation takes effect at one instant between its request and its response.',
  ),
  sequential: inManual(
    'Sequential consistency',
    'linearizability',
    "One order of a key's operations explains all results, and keeps each client's order.",
  ),
  eventual: inManual(
    'Eventual consistency',
    'linearizability',
    'Some order of the updates explains every read, however stale.',
  ),
  isolation: inManual('Transaction isolation', 'transactions', 'Transactions have the promised isolation level.'),
  transfers: inManual('Exactly-once transfers', 'ledgers', 'Balances reflect each transfer exactly once.'),
  elements: inManual('No lost elements', 'lost-elements-set-full', 'A set keeps each acknowledged element.'),
  writes: inManual('No lost writes', 'surviving-writes', 'No register ends empty after an acknowledged write.'),
  delivery: inManual('At-least-once delivery', 'total-queue', 'Each enqueued value is dequeued at least once.'),
  counters: inManual(
    'Bounded counters',
    'bounded-counter-final-reads',
    'A counter includes each acknowledged increment, and none that cannot have happened.',
  ),
  convergence: inManual('Convergence', 'bounded-counter-final-reads', 'The final reads reflect all updates.'),
  totals: inManual('Constant total', 'bank-totals', 'Every read of all accounts gives the same total.'),
  noFork: inManual('No long fork', 'long-fork', 'All reads agree on the order of writes.'),
  monotonic: inManual('Monotonicity', 'monotonic', 'Clients never see a growing number decrease.'),
  ids: inManual('Unique ids', 'unique-ids-echo', 'No id is generated twice.'),
  echo: inManual('Faithful echoes', 'unique-ids-echo', 'Each reply repeats the text of its request.'),
  logs: inManual('Log order', 'kafka', 'Append-only logs lose, skip and reorder no message.'),
  discovery: inManual('Service discovery', 'registrations', 'Lookups find an instance for as long as its lease lasts.'),
  exclusion: inManual('Mutual exclusion', 'leased-locks', 'A lock has at most one holder with a valid lease.'),
  leases: inManual('Leases stay ended', 'ended-leases', 'A lease cannot be renewed after its release.'),
  watches: inManual('Reliable watches', 'watched-events-watches', 'A watch delivers each change once, and in order.'),
  commands: inManual('Passing test commands', 'test-commands', 'Each of your test commands exits with code 0.'),
  assertions: inManual('Own assertions', 'own-assertions', "None of your program's assertions fails."),
} as const;

export const OF_MULTIRAFT = {
  ownership: inManual(
    'Exclusive ranges',
    'rules-beyond-the-specifications',
    'One Raft group at a time serves a key, even while its range moves.',
  ),
} as const;

export const OF_PARALLEL_RAFT = {
  ElectionSafety: inSpec('parallel-raft', 'Election Safety', 'A term has at most one leader.'),
  LeaderCompleteness: inSpec(
    'parallel-raft',
    'Leader Completeness',
    "A leader's merged log has every entry that was committed in earlier terms.",
  ),
  StateMachineSafety: inSpec(
    'parallel-raft',
    'State Machine Safety',
    'No two nodes execute different entries at the same index.',
  ),
  ConflictsInOrder: inSpec(
    'parallel-raft',
    'Conflicts in Order',
    'Each node executes conflicting entries in the order of the log.',
  ),
} as const;

export const OF_PBFT = {
  Agreement: inSpec('pbft', 'Agreement', 'Honest replicas execute the same request at each sequence number.'),
  Validity: inSpec('pbft', 'Validity', 'Honest replicas execute only requests that a client signed.'),
  ExactlyOnce: inSpec('pbft', 'At-Most-Once Execution', 'An honest replica executes no request twice.'),
  NewViewJustified: inSpec('pbft', 'View-Change Safety', 'A committed request keeps its place in all later views.'),
  StableCheckpointCert: inSpec(
    'pbft',
    'Checkpoint Safety',
    'A quorum vouches for the state of each stable checkpoint.',
  ),
} as const;

/** What holds for the cluster as a whole. */
export const OF_CLUSTER = {
  conformance: inManual(
    'Conformance to the spec',
    'raft-steps-pbft-steps-parallel-raft-steps-name-steps',
    "Every step of the nodes follows the protocol's specification and its further rules.",
  ),
  noCrashes: inManual('No crashes', 'crashes', 'No node stops or panics by itself.'),
  recovery: inManual('Recovery after faults', 'availability', 'Once all faults end, clients are served again in time.'),
  service: inManual(
    'Service during faults',
    'steady-service',
    'A healthy quorum keeps serving clients while the other nodes are down.',
  ),
} as const;

/** These end the table, so a short one folds them first. */
export const DETAILS = {
  catchUp: inManual('Catch-up', 'catch-up', "Once no fault is active, every node reaches the others' commit index."),
  majority: inManual('Majority recovery', 'healed-majority', 'A bare majority recovers without the other nodes.'),
  membership: inManual('Membership changes', 'membership', 'A healthy cluster completes each change of its members.'),
  atRest: inManual('Stability at rest', 'at-rest', 'An idle cluster settles down, and all its nodes answer.'),
  noLivelock: inManual('No livelock', 'livelock', 'Nodes do not repeat the same messages without progress.'),
  status: inManual(
    'Consistent node status',
    'reported-status',
    'The terms, indexes, digests and members that nodes report do not contradict each other.',
  ),
  messages: inManual('Well-formed messages', 'protocol', "The nodes' output follows Maelstrom's protocol."),
} as const;

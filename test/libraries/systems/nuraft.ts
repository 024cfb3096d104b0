import { defineSystem, durationMs, flag, wholeNumber, z } from 'assay/plugin';
import {
  binOption,
  changeMembership,
  type Ids,
  libraryServer,
  protocol,
  slowApply,
  transferLeadership,
} from '../protocol.js';

/** NuRaft replaces a silent connection after 50 heartbeats, which are 25 election timeouts. An election may follow. */
function progressMs({ electionTimeoutMs }: { electionTimeoutMs: number }): number {
  return 60 * electionTimeoutMs;
}

/** NuRaft adds only a server that runs, and Assay starts it after `add`. So the leader is asked to add it at the next request. */
const changeMembers: typeof changeMembership = async (requests, leader, request, address, prepared) => {
  const { change, node } = request;
  if (change === 'add') {
    const ids = prepared?.get(node) as Ids;
    ids.current = ids.fresh;
    return {
      confirmed: true,
      postponed: true,
      detail: `${node} got the id ${ids.fresh}`,
      files: { '/assay/data/joined': `${ids.fresh}` },
    };
  }
  if (change === 'promote' || request.staysLearner) {
    const added = await changeMembership(requests, leader, { change: 'add', node }, address, prepared);
    if (!added.confirmed) return added;
  }
  return changeMembership(requests, leader, request, address, prepared);
};

export default defineSystem({
  ...protocol,
  name: 'nuraft',
  description: 'eBay/NuRaft under a small store of registers, with its own transport.',
  // Left out, because they give up safety on purpose: custom and self-adjusting quorums, and asynchronous replication.
  options: z.object({
    bin: binOption('a build of ../nuraft'),
    electionTimeoutMs: durationMs(250)
      .meta({ unit: 'ms', drawn: false })
      .describe('the lower bound; the upper one is twice, and a heartbeat half as long'),
    leadershipExpires: flag(true).describe('leadership_expiry_: a leader without a majority resigns'),
    priorities: flag(false).describe('a lower number in the name gives a higher priority in elections'),
    candidateAppliesFirst: flag(false).describe('grace_period_of_lagging_state_machine_'),
    leaderAppliesFirst: flag(false).describe('wait_for_sm_catchup_on_becoming_leader_'),
    maxEntriesPerMessage: wholeNumber(100, { min: 1 }).describe('max_append_size_ and log_sync_batch_size_'),
    streamedEntries: wholeNumber(0, { min: 0 })
      .meta({ drawn: [0, 2, 100] })
      .describe('max_log_gap_in_stream_; 0 turns streaming off'),
    streamedBytes: wholeNumber(0, { min: 0 })
      .meta({ drawn: [0, 64] })
      .describe('max_bytes_in_flight_in_stream_; 0 is no limit'),
    parallelAppends: flag(false).describe('parallel_log_appending_: another thread syncs the log'),
    appendThread: flag(true).describe('use_bg_thread_for_urgent_commit_'),
    fullConsensus: flag(false).describe('use_full_consensus_among_healthy_members_'),
    // Leader and follower then exchange messages without a pause while an entry is applied, so it is drawn less often.
    awaitFollowers: flag(false)
      .meta({ drawn: [false, false, false, true] })
      .describe('track_peers_sm_commit_idx_: an answer waits until followers have applied'),
    snapshotEntries: wholeNumber(10, { min: 1 }).describe('snapshot_distance_'),
    randomSnapshots: flag(true).describe('enable_randomized_snapshot_creation_'),
    trailingEntries: wholeNumber(5, { min: 0 }).describe('reserved_log_items_'),
    unevenLogs: flag(false).describe('servers with an even number keep their whole log'),
    lazyCompaction: flag(true).describe('compacted entries stay on disk, and are in the log again after a restart'),
    snapshotParts: wholeNumber(4, { min: 1, max: 100 }).describe('the logical objects in a snapshot'),
    keptSnapshots: wholeNumber(1, { min: 1, max: 3 }).describe('the snapshots that a leader can still read from'),
    backgroundSnapshots: flag(false).describe('the state machine stores a snapshot in another thread'),
    snapshotThread: flag(false).describe('use_bg_thread_for_snapshot_io_'),
    coldSnapshotMs: durationMs(0)
      .meta({ unit: 'ms', drawn: ['0ms', '300ms', '800ms', '800ms'] })
      .describe('that thread takes this long to open a snapshot, unless it is trying again'),
    joinGap: wholeNumber(10, { min: 0 }).describe('log_sync_stop_gap_: a server is added once it lacks fewer entries'),
    newJoiners: flag(false).describe('use_new_joiner_type_'),
    joinAsLearner: flag(false).describe('a server is added as a learner, and then promoted'),
    forward: flag(false).describe('auto_forwarding_'),
    blocking: flag(true).describe('return_method_; never with forwarding'),
    singleMutex: flag(false).describe('locking_method_type_'),
    workers: wholeNumber(2, { min: 2, max: 4 }).describe("thread_pool_size_ of the library's transport"),
    logLevel: wholeNumber(3, { min: 0, max: 6 }).meta({ drawn: false }).describe('3 logs warnings, 6 everything'),
  }),
  node: { ...libraryServer, packages: ['nuraft', 'Machine'] },
  promises: {
    electionMs: ({ electionTimeoutMs }) => 2.5 * electionTimeoutMs,
    catchUpMs: progressMs,
    membershipChangeMs: progressMs,
    // A connection can stay silent for many elections after its fault has ended.
    steadiness: () => undefined,
    atRestMs: () => undefined,
  },
  limits: { varies: true, runDefaults: { rate: 20 } },
  administration: {
    transferLeadership,
    slowApply,
    changeMembership: changeMembers,
    demotes: true,
    changeStages: ['learner'],
    // NuRaft refuses a server that knows other members than the leader does.
    returnsEmpty: true,
  },
});

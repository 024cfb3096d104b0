import { VARY_PAUSES_AFTER_MS } from '../../backends/ask-leader.js';
import { ASSERTIONS_CHECK } from '../../checkers/assertions/checker.js';
import { CRASHES_CHECK, isEachPlaceDistinct } from '../../checkers/crashes.js';
import { AVAILABILITY_CHECK, FIRST_PROBE_SHARE, recoveryMsOf } from '../../checkers/liveness/availability.js';
import { LIVELOCK_CHECK, LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import { RAFT_STEPS } from '../../core/contracts/raft-steps.js';
import { REVISIONS, type RevisedBehaviour, runHas } from '../../core/contracts/revisions.js';
import { isHashOfGuests } from '../../core/kernel/program-hash.js';
import { usFromMs } from '../../core/kernel/units.js';
import { isAnyFileOfStep, isFileOperation } from '../../core/ports/file-operations.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';

interface Correction {
  /** The first {@link REVISION} that has it. */
  readonly revision: number;
  readonly what: string;
  /** Whether it can change the events of this run. */
  affects(run: Pick<RunRecord, 'options' | 'facts' | 'counts' | 'checks' | 'memberChanges' | 'durationUs'>): boolean;
}

/** The runs for which a replay names a behaviour. Default: all that have it. */
const AFFECTED: Partial<Record<RevisedBehaviour, Correction['affects']>> = {
  skipsIdleWakeups: ranLinux,
  sdkTools: ({ counts, checks }) =>
    counts.commands !== undefined ||
    checks.some(({ checker, verdict }) => checker === ASSERTIONS_CHECK && verdict === 'unknown'),
  newerLinux: ({ facts }) => /fallocate|renameat2/.test(`${facts.refused}`),
  ext4Disk: ({ facts, counts }) =>
    ranLinux({ facts }) ||
    (isHashOfGuests(facts.programHash) && ('power' in counts.faults || 'disk-full' in counts.faults)),
  certificateDates: ranLinux,
  adapterDefaults: ranLinux,
  asyncRust: ({ options }) =>
    hasNemesisAtFunction(options) || (options.schedule?.faults ?? []).some(({ at }) => at?.function.includes('::')),
  preparesJvms: ranLinux,
  stopSignals: ({ facts, checks }) => ranLinux({ facts }) && checks.some((check) => check.facts?.gracefulStops),
  promptFaults: ({ options }) => (options.schedule?.faults ?? []).some(({ at }) => isFunction(at?.function)),
  // Only a hosted protocol without a leader gets faults so early, and the built-in ones have leaders.
  earlyKills: ({ options, facts, counts: { leaderChanges, faults } }) =>
    isUsersSystem(options) &&
    !isHashOfGuests(facts.programHash) &&
    leaderChanges === 0 &&
    ('kill' in faults || 'power' in faults),
  variedPauses: ({ counts, durationUs }) =>
    'remove-member' in counts.faults && durationUs > usFromMs(VARY_PAUSES_AFTER_MS),
  leavesKeys: ({ options: { workload, workloadOptions } }) =>
    workload === 'transfer' ||
    (workload === 'counter' && Number(workloadOptions.most) > 1) ||
    (workload === 'register' && workloadOptions.values === 'few'),
  // With their default timeouts, they skip as before.
  steadyHeartbeats: ({ options: { system, systemOptions } }) =>
    ['raft', 'multiraft', 'parallel-raft'].includes(system) &&
    (systemOptions.heartbeatMs ?? systemOptions.electionTimeoutMs) !== undefined,
  confirmsDigests: ({ options, checks }) =>
    (isUsersSystem(options) || options.system === 'pysyncobj') && checks.some(({ facts }) => facts.digests),
  finalRefusals: ({ counts, checks }) =>
    'remove-member' in counts.faults &&
    checks.some(({ reason }) => reason === 'node-not-back' || reason === 'probe-failed'),
  // These change only the last phase, which is no part of the events that a replay compares.
  awaitsCommits: () => false,
  asksLeader: () => false,
  repeatsChanges: () => false,
  dropsBlanks: ({ options, facts }) => isUsersSystem(options) && isHashOfGuests(facts.programHash),
};

/**
 * The changes to the events of simulated runs, so that a replay can say why they differ. Older schedules get them too,
 * except for those of {@link REVISIONS}.
 */
const CORRECTIONS: readonly Correction[] = [
  ...REVISIONS.map(
    ({ name, ...row }): Correction => ({
      ...row,
      affects: (run) => runHas(run.options, name) && (AFFECTED[name]?.(run) ?? true),
    }),
  ),
  {
    revision: 2,
    what: 'the simulated Linux',
    affects: ranLinux,
  },
  {
    revision: 2,
    what: 'which data survives a power failure',
    affects: ({ facts, counts }) => isHashOfGuests(facts.programHash) && 'power' in counts.faults,
  },
  {
    revision: 2,
    what: 'the record of a failed leadership transfer',
    affects: ({ counts }) => 'transfer-leadership' in counts.faults,
  },
  {
    revision: 2,
    what: 'how soon a livelock ends a run',
    affects: ({ checks }) => checks.some(({ checker }) => checker === LIVELOCK_CHECK),
  },
  {
    revision: 2,
    what: 'the faults in clusters of one or two nodes',
    affects: ({ options }) => options.nodes < 3 && options.nemeses.length > 0,
  },
  {
    revision: 3,
    what: 'which node a scripted scenario removes, and when it renews keys',
    affects: ({ options: { nemeses } }) =>
      nemeses.some(({ name, options }) => name === 'membership' && 'after' in options) ||
      (nemeses.some(({ options }) => options.after === 'calm' && !options.episode) &&
        nemeses.some(({ options }) => options.until === 'evidence')),
  },
  {
    revision: 3,
    what: 'files without a name (O_TMPFILE)',
    affects: ranLinux,
  },
  {
    revision: 3,
    what: 'the record of a crash during a removal',
    affects: ({ facts, counts }) => isHashOfGuests(facts.programHash) && 'remove-member' in counts.faults,
  },
  {
    revision: 4,
    what: 'how soon a stuck cluster ends a run',
    affects: ({ facts, checks }) =>
      isHashOfGuests(facts.programHash) &&
      checks.some(({ checker, verdict }) => verdict === 'invalid' && LIVENESS_CHECKS.includes(checker)),
  },
  {
    revision: 4,
    what: 'the record of a server that refuses to join, or stops after a failed write',
    affects: ({ counts, checks }) =>
      ('remove-member' in counts.faults || 'disk-error' in counts.faults) &&
      checks.some(({ checker, verdict }) => checker === CRASHES_CHECK && verdict === 'invalid'),
  },
  {
    revision: 4,
    what: 'when a schedule may stop a node that rejoins',
    affects: ({ options, counts }) => options.schedule !== undefined && 'remove-member' in counts.faults,
  },
  {
    revision: 4,
    what: 'how long a scripted scenario waits for service',
    affects: ({ options: { nemeses, heal }, counts }) =>
      ('remove-member' in counts.faults && nemeses.some(({ options }) => options.until === 'served')) ||
      (heal === 'majority-first' && nemeses.some(({ options }) => 'after' in options)),
  },
  {
    revision: 4,
    what: 'which lines a program reads first after a pause',
    affects: ({ facts, counts }) => isHashOfGuests(facts.programHash) && 'pause' in counts.faults,
  },
  {
    revision: 4,
    what: 'how reordering is confirmed among duplicated messages',
    affects: ({ counts }) => 'reorder' in counts.faults && 'duplicate' in counts.faults,
  },
  {
    revision: 5,
    what: 'how many nodes are healed first, if a quorum is more than a majority',
    affects: ({ options }) => options.heal === 'majority-first',
  },
  {
    revision: 6,
    what: 'how a slow disk is confirmed',
    affects: ({ counts, checks }) =>
      'disk-slow' in counts.faults && checks.some(({ reason }) => reason === 'probe-failed'),
  },
  {
    revision: 6,
    what: 'which functions a fault can wait for',
    affects: ({ options }) => options.nemeses.some(({ options: own }) => own.at !== undefined),
  },
  {
    revision: 6,
    what: 'how long an empty etcd waits before it joins',
    affects: ({ facts, counts }) => facts.systemCalls !== undefined && 'remove-member' in counts.faults,
  },
  {
    revision: 6,
    what: 'which exits and panics of a node count as crashes',
    affects: ({ facts, checks }) =>
      isHashOfGuests(facts.programHash) &&
      checks.some(
        ({ checker, verdict, facts }) => checker === CRASHES_CHECK && (verdict !== 'valid' || 'excused' in facts),
      ),
  },
  {
    revision: 7,
    what: 'which functions a fault waits for, and the operations during a thread pause',
    affects: ({ options }) => options.nemeses.some(({ options: own }) => own.at !== undefined),
  },
  {
    revision: 7,
    what: 'the fields `last_index` and `applied` in the status of a program',
    affects: ({ options }) => options.systemOptions.status === true,
  },
  {
    revision: 7,
    what: "what PySyncObj's node records",
    // Its program is Python, whose hash does not cover the node's script.
    affects: ({ options }) => options.system === 'pysyncobj',
  },
  {
    revision: 8,
    what: 'the operations that data-loss checks and thread pauses add, and which rare functions a fault waits for',
    affects: ({ options }) =>
      options.audits === true || options.nemeses.some(({ options: own }) => own.at !== undefined),
  },
  {
    revision: 8,
    what: 'which node counts as leader if a status has `leader` but no `role`',
    affects: ({ options }) => options.systemOptions.status === true || isUsersSystem(options),
  },
  {
    revision: 8,
    what: 'the digests that a data-loss check asks Redis for',
    affects: ({ options }) => options.audits === true && options.system === 'redis',
  },
  {
    revision: 9,
    what: 'how long a server that has restarted with an empty disk may refuse to join',
    affects: ({ memberChanges, checks }) =>
      (memberChanges?.wipes.length ?? 0) > 0 &&
      checks.some(({ checker, verdict }) => checker === 'crashes' && verdict === 'invalid'),
  },
  {
    revision: 10,
    what: 'which findings a fault keeps from counting as violations, and how a crash is quoted',
    affects: ({ facts, checks }) =>
      isHashOfGuests(facts.programHash) &&
      checks.some(
        ({ checker, verdict, facts }) =>
          isEachPlaceDistinct(checker) && (verdict !== 'valid' || facts.excused || facts.killed),
      ),
  },
  {
    revision: 11,
    what: "how etcd's client detects that a watch is compacted",
    affects: ({ facts, options }) => facts.systemCalls !== undefined && options.workload === 'watch',
  },
  {
    revision: 13,
    what: "how a compose file's health checks, addresses and shared volumes are read, which may change its hash",
    affects: ({ options }) => options.system === 'compose',
  },
  {
    revision: 13,
    what: 'the digest of an etcd with over 500 keys',
    affects: ({ options, counts }) => options.system === 'etcd' && counts.ok > 500,
  },
  {
    revision: 13,
    what: 'how the effect of twins that use TLS is confirmed',
    affects: ({ facts, counts }) => facts.systemCalls !== undefined && 'byzantine' in counts.faults,
  },
  {
    revision: 14,
    what: 'which lines of a log count as crashes, and what the record of a crash says',
    affects: ({ facts, checks }) =>
      facts.programHash !== undefined &&
      checks.some(
        ({ checker, verdict, marked }) => checker === CRASHES_CHECK && (verdict !== 'valid' || marked !== undefined),
      ),
  },
  {
    revision: 14,
    what: 'how long a restarted node may take to come back',
    affects: ({ checks }) => checks.some(({ reason }) => reason === 'node-not-back'),
  },
  {
    revision: 14,
    what: "the record of connections in TCP's backoff, and `TCP_USER_TIMEOUT` with a full window",
    affects: ({ options, counts }) => options.linuxTcp === true && Object.keys(counts.faults).length > 0,
  },
  {
    revision: 15,
    what: "the jitter of the processor's time counter, without which aws-lc aborted",
    affects: ({ facts, checks }) =>
      facts.systemCalls !== undefined &&
      checks.some(({ checker, verdict }) => checker === CRASHES_CHECK && verdict !== 'valid'),
  },
  {
    revision: 15,
    what: 'which panics on a bad disk count as crashes',
    affects: ({ counts, checks }) =>
      ('disk-full' in counts.faults || 'disk-error' in counts.faults) &&
      checks.some(({ checker, verdict }) => checker === CRASHES_CHECK && verdict === 'invalid'),
  },
  {
    revision: 16,
    what: "the status of NATS, and its client's handling of a refusal",
    affects: ({ options }) => options.system === 'nats',
  },
  {
    revision: 17,
    what: 'which episodes follow the crash of a node',
    affects: ({ options }) => options.restartsCrashed === true && !options.schedule,
  },
  {
    revision: 17,
    what: 'which keys a data-loss check reads after its crash',
    affects: ({ options }) =>
      options.nemeses.some(({ options: own }) => own.after === 'episode' && Number(own.episode) > 1),
  },
  {
    revision: 17,
    what: 'how long a membership change waits while a node is down',
    affects: ({ options: { nemeses } }) =>
      nemeses.some(({ name }) => name === 'membership') && nemeses.some(({ options }) => options.until === 'end'),
  },
  {
    revision: 18,
    what: 'how long a step of an episode waits for service',
    affects: ({ options }) =>
      options.nemeses.some((each) => each.options.until === 'served' && 'episode' in each.options),
  },
  {
    revision: 18,
    what: 'where and when a fault at a function begins, the requests before it, and the number of processors',
    affects: ({ options }) => hasNemesisAtFunction(options),
  },
  {
    revision: 19,
    what: 'what is expected of NATS if it has more servers than replicas',
    affects: ({ options }) => options.system === 'nats' && options.nodes > 5,
  },
  {
    revision: 19,
    what: 'which nodes are healed first during a change of members, if a quorum is more than a majority',
    affects: ({ options, counts }) => options.heal === 'majority-first' && 'remove-member' in counts.faults,
  },
  {
    revision: 20,
    what: 'which file operation a step of a scenario chooses',
    affects: ({ options: { triedFiles, nemeses } }) =>
      triedFiles !== undefined && nemeses.some(({ options }) => options.after && isAnyFileOfStep(options.at)),
  },
  {
    revision: 24,
    what: 'which lines of a log, and which ends during a graceful stop, count as crashes',
    affects: ({ facts, checks }) =>
      facts.programHash !== undefined &&
      checks.some(
        ({ checker, verdict, marked }) => checker === CRASHES_CHECK && (verdict !== 'valid' || marked !== undefined),
      ),
  },
  {
    revision: 26,
    what: 'whether a node that was a traitor counts towards a quorum that must serve',
    affects: ({ counts }) => 'byzantine' in counts.faults,
  },
  { revision: 27, what: 'which node keeps its old version', affects: ({ counts }) => 'upgrade' in counts.faults },
  {
    revision: 28,
    what: 'the last index that a replica of PBFT reports, and how long its view changes may take',
    affects: ({ options }) => options.system === 'pbft',
  },
  {
    revision: 31,
    what: 'how long a scripted scenario waits for service after it has stopped too many nodes',
    affects: ({ options: { nemeses } }) =>
      ['end', 'served'].every((until) => nemeses.some(({ options }) => options.until === until)),
  },
  {
    revision: 32,
    what: 'whether a script is tried again after an attempt in which the nodes kept resending their logs',
    affects: ({ options }) => options.nemeses.some(({ name }) => name === RAFT_STEPS),
  },
  {
    revision: 33,
    what: 'which operations a cluster gets that has not served for long after the last heal',
    affects: ({ options, checks }) =>
      checks.some(
        ({ checker, verdict, reason }) =>
          checker === AVAILABILITY_CHECK &&
          (verdict === 'invalid' ||
            reason === 'thin-evidence' ||
            (recoveryMsOf(checks) ?? 0) >= FIRST_PROBE_SHARE * options.recoveryMs),
      ),
  },
  {
    revision: 34,
    what: 'whether a nemesis with several kinds of fault injects those that the system need not survive',
    affects: ({ options }) =>
      options.nemeses.length > 0 &&
      (isUsersSystem(options) ||
        options.systemOptions.reads === 'lease' ||
        ['liferaft', 'pysyncobj'].includes(options.system)),
  },
  {
    revision: 34,
    what: 'whether a progress request that etcd has dropped is repeated',
    affects: ({ options: { system, workloadOptions } }) =>
      system === 'etcd' &&
      Object.entries(workloadOptions).some(([name, share]) => /\bprogress$/.test(name) && Number(share) > 0),
  },
  {
    revision: 35,
    what: "when a step in Raft's words gives up, and whether a script that stalls makes its run unknown",
    affects: ({ options }) => options.nemeses.some(({ name }) => name === RAFT_STEPS),
  },
  {
    revision: 35,
    what: 'how long a run waits for a node that its restart policy has restarted',
    affects: ({ checks }) => checks.some(({ marked = [] }) => marked.some(({ reason }) => reason === 'restarted')),
  },
  {
    revision: 35,
    what: 'whether `lineClient` reuses connections after an answer with a leftover line',
    affects: ({ options, facts }) => isUsersSystem(options) && isHashOfGuests(facts.programHash),
  },
  {
    revision: 35,
    what: 'how a run ends if a node outgrows its memory',
    affects: ({ checks }) =>
      checks.some(({ anomalies = [] }) => anomalies.some(({ title }) => title.includes('outgrew its'))),
  },
];

/** Simulated runs and their schedules are stored with this number. Those without one have the revision 1. */
export const REVISION = Math.max(...CORRECTIONS.map(({ revision }) => revision));

/** What was corrected after a revision, as far as it concerns this run. */
export function correctedSince(revision: number | undefined, run: RunRecord): string[] {
  if (!run.virtualTime) return [];
  return CORRECTIONS.filter((each) => each.revision > (revision ?? 1) && each.affects(run)).map(({ what }) => what);
}

/** The revision for a schedule that is recorded from this run: the last one with the same behaviours. */
export function revisionOfSchedule(options: Pick<RunOptions, 'schedule'>): number {
  const lacking = REVISIONS.filter(({ name }) => !runHas(options, name));
  return Math.min(REVISION, ...lacking.map(({ revision }) => revision - 1));
}

/** The same for a stored simulated run, whose failure may need the timing of the Assay that stored it. */
export function revisionOfStored({ revision = 1, options }: RunRecord): number {
  return Math.min(revision, revisionOfSchedule(options));
}

function ranLinux({ facts }: Pick<RunRecord, 'facts'>): boolean {
  return facts.systemCalls !== undefined;
}

function isUsersSystem({ usersPlugins = [] }: RunOptions): boolean {
  return usersPlugins.some(({ kind }) => kind === 'system');
}

function hasNemesisAtFunction({ nemeses }: RunOptions): boolean {
  return nemeses.some(({ options }) => isFunction(options.at));
}

function isFunction(at: unknown): boolean {
  return at !== undefined && !isFileOperation(at);
}

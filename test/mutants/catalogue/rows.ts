export const DIFFICULTIES = ['easy', 'hard', 'very-hard'] as const;
export type Difficulty = (typeof DIFFICULTIES)[number];

type Options = Readonly<Record<string, string>>;

/** A reference protocol with a mutant or with other options. */
export interface Simulated {
  readonly kind: 'simulated';
  readonly system: string;
  readonly options: Options;
}

/**
 * A bug of a real server. It needs Docker, where a hunt would take too long, so the row names a workload and faults.
 */
export interface Server {
  readonly kind: 'server';
  readonly system: string;
  readonly options: Options;
  readonly nodes: number;
  readonly workload: string;
  readonly nemesis: string;
  readonly timeLimitS: number;
  /** The kind of anomaly that the bug causes. */
  readonly shows: string;
  /** The control: with these changes, the same run must not be invalid. */
  readonly safe?: Partial<Pick<Server, 'options' | 'workload' | 'nemesis'>>;
}

/** How Assay can run a bug. */
export type Expression = Simulated | Server | { readonly kind: 'impossible'; readonly reason: string };

/** One documented bug. `difficulty` and `clients` are model-labelled, from the bug's description. */
export interface Row {
  readonly id: string;
  /**
   * How hard the bug is to hit with random faults. `hard` needs the right kind of fault and luck, `very-hard` a
   * specific schedule.
   */
  readonly difficulty: Difficulty;
  /** Whether clients see the bug itself, or only what may follow from it. */
  readonly clients: 'direct' | 'indirect';
  readonly expression: Expression;
}

/** @param how an expression, or the name of a system, which means that system's mutant called `id` */
function row(id: string, difficulty: Difficulty, clients: Row['clients'], how: Expression | string): Row {
  return { id, difficulty, clients, expression: typeof how === 'string' ? mutant(how, id) : how };
}

function mutant(system: string, name: string): Expression {
  return { kind: 'simulated', system, options: { mutant: name } };
}

function server(system: string, run: Pick<Server, 'workload' | 'nemesis' | 'shows'> & Partial<Server>): Expression {
  return { kind: 'server', system, options: {}, nodes: 3, timeLimitS: 10, ...run };
}

/**
 * One partition, which starts after the replicas' first sync and lasts long enough for a failover. There are no reads
 * during it, so only lost writes make a run invalid.
 */
function failover(shape: string) {
  const nemesis = `partition:shape=${shape},interval=14s,duration=8s,rounds=1`;
  return { workload: 'set:reads=0', nemesis, timeLimitS: 42, shows: 'lost-elements' };
}

function impossible(reason: string): Expression {
  return { kind: 'impossible', reason };
}

export const ROWS: readonly Row[] = [
  row('elect-strict-term-never-reset-vote', 'easy', 'direct', 'raft'),
  row('elect-quorum-from-peers-half', 'easy', 'direct', 'raft'),
  row('elect-double-vote', 'easy', 'direct', 'raft'),
  row('elect-vote-zero-sentinel', 'hard', 'indirect', 'raft'),
  row('elect-vote-forgotten-on-leader-discovery', 'hard', 'direct', 'raft'),
  row('elect-no-uptodate-check', 'easy', 'direct', 'raft'),
  row('elect-log-check-index-only', 'easy', 'direct', 'raft'),
  row('elect-log-check-vector-order', 'hard', 'direct', 'raft'),
  row('elect-duplicate-vote-response', 'hard', 'indirect', 'raft'),
  row('elect-stale-vote-response', 'hard', 'indirect', 'raft'),
  row('elect-ignore-higher-term-in-response', 'hard', 'direct', 'raft'),
  row('elect-prevote-lower-term-ignored', 'hard', 'direct', 'raft'),
  row('elect-no-prevote-partial-partition', 'easy', 'direct', 'raft'),
  row('elect-removed-server-disrupts', 'easy', 'direct', mutant('raft', 'lease-without-vote-stickiness')),
  row('elect-identical-timeouts', 'easy', 'direct', 'raft'),
  row('elect-term-reverts-on-truncate', 'very-hard', 'indirect', 'raft'),
  row('elect-transfer-flag-stuck', 'easy', 'direct', mutant('raft', 'transfer-never-resumes')),
  row('elect-vote-denied-same-candidate-retry', 'hard', 'direct', 'raft'),
  row('persist-nothing', 'easy', 'direct', 'raft'),
  row('persist-vote-not-durable', 'hard', 'direct', 'raft'),
  row('persist-ack-before-fsync', 'easy', 'direct', 'raft'),
  row('persist-leader-counts-unsynced-self', 'hard', 'direct', 'raft'),
  row('persist-applied-index-before-apply', 'hard', 'direct', 'raft'),
  row('persist-commit-index-regress-read', 'hard', 'direct', 'raft'),
  row('repl-failed-write-keeps-entry', 'easy', 'direct', 'raft'),
  row('repl-heartbeat-leader-prevlog', 'easy', 'direct', 'raft'),
  row('repl-replace-whole-log', 'easy', 'direct', 'raft'),
  row('repl-truncate-on-match', 'hard', 'direct', 'raft'),
  row('repl-no-truncate-tail', 'hard', 'indirect', 'raft'),
  row('repl-skip-prevterm-check', 'easy', 'direct', 'raft'),
  row('repl-leader-reuses-index-after-failed-disk-write', 'very-hard', 'direct', 'raft'),
  row('repl-ack-own-last-index', 'hard', 'direct', 'raft'),
  row('repl-reply-from-old-leadership-counted', 'very-hard', 'direct', 'raft'),
  row('repl-accept-stale-term-append', 'easy', 'direct', 'raft'),
  row('repl-optimistic-next-never-retried', 'hard', 'direct', 'raft'),
  row('repl-rollback-on-stepdown', 'easy', 'direct', 'raft'),
  row('repl-follower-commit-unverified-suffix', 'hard', 'direct', 'raft'),
  row('commit-old-term-by-counting', 'very-hard', 'direct', 'raft'),
  row('commit-quorum-peers-half', 'very-hard', 'direct', 'raft'),
  row('commit-self-majority-odd', 'easy', 'direct', 'raft'),
  row('commit-without-voters-replication', 'hard', 'direct', 'raft'),
  row('commit-counts-nonvoters', 'easy', 'direct', mutant('raft', 'member-learner-decides')),
  row('commit-apply-cache-across-leader-change', 'very-hard', 'indirect', 'raft'),
  row(
    'commit-last-applied-set-before-apply',
    'hard',
    'direct',
    impossible('the core applies entries in the step that commits them, so it has no queue'),
  ),
  row('snap-install-older-rolls-back', 'hard', 'direct', 'raft'),
  row('snap-discards-valid-suffix', 'hard', 'direct', 'raft'),
  row('snap-last-term-zero-after-full-compaction', 'hard', 'direct', 'raft'),
  row('snap-omits-membership', 'hard', 'direct', mutant('raft', 'member-snapshot-omits-configuration')),
  row('snap-omits-session-table', 'hard', 'direct', 'raft'),
  row('snap-label-content-mismatch', 'hard', 'direct', 'raft'),
  row('snap-nonatomic-install-crash', 'hard', 'direct', 'raft'),
  row('snap-prev0-append-after-compaction', 'very-hard', 'direct', 'raft'),
  row('snap-chunk-offset-restart', 'hard', 'direct', 'raft'),
  row('storage-corrupt-middle-truncated', 'hard', 'direct', mutant('raft', 'persist-cuts-damaged-log')),
  row('storage-no-checksum', 'easy', 'direct', 'raft'),
  row('storage-fsync-error-swallowed', 'very-hard', 'direct', mutant('raft', 'persist-ignores-failed-write')),
  row('storage-write-error-acked', 'hard', 'direct', mutant('raft', 'persist-ignores-failed-write')),
  // Unlike in the original bug, any overwritten tail of the log comes back, not only one near a snapshot.
  row('storage-wal-resurrects-truncated', 'very-hard', 'direct', 'raft'),
  row('storage-wiped-node-votes', 'easy', 'direct', 'raft'),
  row(
    'member-single-change-without-current-term-commit',
    'very-hard',
    'direct',
    mutant('raft', 'member-change-before-term-commit'),
  ),
  row('member-direct-swap', 'hard', 'direct', 'raft'),
  row('member-concurrent-changes', 'hard', 'direct', mutant('raft', 'member-changes-overlap')),
  row('member-joint-union-quorum', 'hard', 'direct', 'raft'),
  row(
    'member-apply-time-config-campaign',
    'very-hard',
    'indirect',
    mutant('raft', 'member-uses-committed-configuration'),
  ),
  row('member-config-not-rolled-back', 'hard', 'direct', 'raft'),
  row('member-new-leader-ignores-uncommitted-config', 'hard', 'indirect', 'raft'),
  row('member-removed-leader-counts-itself', 'hard', 'direct', 'raft'),
  row('member-removed-leader-never-steps-down', 'easy', 'direct', 'raft'),
  row(
    'member-retire-before-successors-know',
    'easy',
    'direct',
    impossible('a configuration counts once it is appended, so the successors never need the removed leader'),
  ),
  row('member-promote-lagging-learner', 'easy', 'direct', 'raft'),
  row('member-learner-campaigns', 'easy', 'direct', 'raft'),
  row('member-remove-deletes-raft-state', 'hard', 'direct', 'raft'),
  // The mutant only resembles the original bug, whose cause is not known.
  row('member-partition-kill-remove-combo', 'hard', 'direct', 'raft'),
  row('read-from-follower', 'easy', 'direct', { kind: 'simulated', system: 'raft', options: { reads: 'follower' } }),
  row('read-leader-local', 'easy', 'direct', 'raft'),
  row('read-index-before-term-commit', 'hard', 'direct', 'raft'),
  row('read-index-no-wait-for-apply', 'easy', 'direct', 'raft'),
  row('read-index-old-heartbeat-acks', 'very-hard', 'direct', 'raft'),
  row('lease-no-drift-bound', 'hard', 'direct', mutant('raft', 'lease-no-drift-margin')),
  row('lease-wall-clock', 'easy', 'direct', 'raft'),
  // The pause falls between reading the clock and the request. A pause after a valid check would do no harm.
  row('lease-check-then-read-pause', 'very-hard', 'direct', mutant('raft', 'lease-checked-before-pause')),
  row('lease-without-vote-stickiness', 'hard', 'direct', 'raft'),
  row('lease-not-dropped-on-transfer', 'hard', 'direct', mutant('raft', 'transfer-keeps-lease')),
  row('read-dirty-applied-at-append', 'easy', 'direct', 'raft'),
  row('client-ack-by-index-only', 'easy', 'direct', 'raft'),
  row('session-no-dedup', 'easy', 'direct', 'raft'),
  row('session-dedup-only-on-leader', 'easy', 'direct', 'raft'),
  row('session-highest-seq-with-pipelining', 'hard', 'direct', impossible('a client has only one open request')),
  row('session-expiry-local-clock', 'hard', 'direct', 'raft'),
  row('session-forwarding-loop', 'easy', 'direct', impossible('followers redirect clients and forward nothing')),
  // Sending cannot fail here, so a peer that does not answer stands in for the send error.
  row('transport-broadcast-aborts-on-error', 'easy', 'direct', 'raft'),
  row('transport-response-correlation-by-peer', 'hard', 'direct', 'raft'),
  row('shard-ownership-not-checked-at-apply', 'hard', 'direct', mutant('multiraft', 'multi-ignores-map-version')),
  row('shard-move-without-dedup-table', 'hard', 'direct', mutant('multiraft', 'multi-ignores-moved-sessions')),
  row('shard-quiesced-group-never-wakes', 'easy', 'direct', mutant('multiraft', 'multi-quiesced-group-never-wakes')),
  row('pbft-prepare-digest-view-ignored', 'easy', 'direct', 'pbft'),
  row('pbft-unauthenticated-sender', 'easy', 'indirect', 'pbft'),
  row('pbft-commit-rebroadcast-per-prepare', 'easy', 'direct', 'pbft'),
  row('pbft-self-commit-counted-unprepared', 'hard', 'indirect', 'pbft'),
  row('pbft-duplicate-votes-counted', 'easy', 'indirect', 'pbft'),
  row('pbft-accept-conflicting-preprepare', 'easy', 'indirect', 'pbft'),
  row('pbft-digest-not-checked', 'easy', 'indirect', 'pbft'),
  row('pbft-client-request-not-verified', 'easy', 'direct', 'pbft'),
  row('pbft-request-replay', 'easy', 'direct', 'pbft'),
  row('pbft-client-accepts-first-reply', 'easy', 'direct', 'pbft'),
  row('pbft-readonly-small-quorum', 'hard', 'direct', 'pbft'),
  row('pbft-readonly-starves-ordered-ops', 'very-hard', 'direct', 'pbft'),
  row('pbft-execute-out-of-order', 'easy', 'indirect', 'pbft'),
  row('pbft-no-high-watermark', 'easy', 'direct', 'pbft'),
  row('pbft-early-votes-dropped', 'easy', 'direct', 'pbft'),
  row('pbft-no-client-broadcast-fallback', 'easy', 'direct', 'pbft'),
  row('pbft-amnesia-after-restart', 'hard', 'indirect', 'pbft'),
  row('pbft-quorum-2f1-when-n-not-3f1', 'hard', 'indirect', 'pbft'),
  row('pbft-simple-majority-quorum', 'hard', 'indirect', 'pbft'),
  row('pbft-execute-on-prepared', 'hard', 'direct', 'pbft'),
  row('pbft-no-view-change', 'easy', 'direct', 'pbft'),
  row('pbft-vc-drops-prepared', 'hard', 'direct', 'pbft'),
  row('pbft-newview-unverified', 'easy', 'direct', 'pbft'),
  row('pbft-view-goes-backwards', 'hard', 'direct', 'pbft'),
  row('pbft-vc-not-highest-view-certificate', 'very-hard', 'indirect', 'pbft'),
  row('pbft-vc-keeps-voting-in-old-view', 'hard', 'indirect', 'pbft'),
  row('pbft-vc-quorum-counted-on-wrong-set', 'hard', 'direct', 'pbft'),
  row('pbft-vc-no-timeout-backoff', 'easy', 'direct', 'pbft'),
  row('pbft-vc-no-join-on-f1', 'hard', 'direct', 'pbft'),
  row('pbft-vc-messages-not-retransmitted', 'easy', 'direct', 'pbft'),
  row('pbft-vc-missing-request-body', 'hard', 'direct', 'pbft'),
  row('pbft-vc-gap-without-null-request', 'hard', 'direct', 'pbft'),
  row('pbft-vc-reexecutes-requests', 'easy', 'direct', 'pbft'),
  row('pbft-vc-commit-lock-livelock', 'very-hard', 'direct', 'pbft'),
  row('pbft-vc-lock-without-unlock', 'very-hard', 'direct', 'pbft'),
  row('pbft-vc-reproposal-time-check', 'hard', 'direct', 'pbft'),
  row('pbft-ckpt-stable-without-certificate', 'hard', 'direct', 'pbft'),
  row('pbft-ckpt-gc-during-view-change', 'very-hard', 'direct', 'pbft'),
  row('pbft-ckpt-state-transfer-unverified', 'easy', 'indirect', 'pbft'),
  row('pbft-ckpt-laggard-never-recovers', 'easy', 'direct', 'pbft'),
  row('pbft-ckpt-reply-cache-not-included', 'hard', 'direct', 'pbft'),
  row('pbft-signer-differs-from-body-id', 'easy', 'indirect', 'pbft'),
  row('pbft-vote-type-not-signed', 'hard', 'indirect', 'pbft'),
  row('pbft-certificate-duplicate-signers', 'easy', 'indirect', 'pbft'),
  // Unlike in the original attack, faulty clients corrupt their MACs for only f replicas.
  row('pbft-mac-attack', 'easy', 'direct', 'pbft'),
  row('pbft-type-confusion-crash', 'easy', 'direct', 'pbft'),
  row(
    'sys-redis-three-masters',
    'easy',
    'direct',
    server('redis', {
      ...failover('isolate-all'),
      options: { failover: 'watchdog' },
      // The partition can start earlier, because a watchdog fails over without a synced replica.
      nemesis: 'partition:shape=isolate-all,interval=6s,duration=8s,rounds=1',
      timeLimitS: 20,
      safe: { options: { failover: 'none' } },
    }),
  ),
  row(
    'sys-redis-async-failover',
    'easy',
    'direct',
    server('redis', {
      ...failover('leader-minority'),
      nodes: 5,
      options: { wait: '0' },
      // `--wait 2` would not do as the control: after the heal, replicas may follow the old master again and confirm
      // its writes.
      safe: { options: { failover: 'none' } },
    }),
  ),
  row(
    'sys-sentinel-minority-master',
    'easy',
    'direct',
    // No control: `--replicas 1` only shortens the time in which writes are lost.
    server('redis', { ...failover('isolate-leader'), options: { replicas: '0' } }),
  ),
  row(
    'sys-etcd-serializable-reads',
    'easy',
    'direct',
    server('etcd', {
      options: { reads: 'serializable' },
      workload: 'register',
      nemesis: 'partition:shape=isolate-one,interval=2s',
      shows: 'stale-read',
      safe: { options: { reads: 'linearizable' } },
    }),
  ),
  row('sys-consul-default-reads', 'hard', 'direct', impossible('there is no adapter for Consul')),
  row(
    'sys-zookeeper-read-without-sync',
    'easy',
    'direct',
    impossible('with `--reads local` the adapter promises no linearizability, so a stale read is no violation'),
  ),
  row(
    'sys-nats-lazy-fsync',
    'hard',
    'direct',
    server('nats', {
      // Avoid conditional writes, also as a way to confirm reads: they have a separate bug.
      options: { reads: 'leader' },
      workload: 'register:cas=0,uses=20',
      // Fail late. In the first half minute, a power failure loses the whole bucket, and then no read can show a lost
      // value.
      nemesis: 'power:target=all,interval=50s,rounds=1',
      timeLimitS: 80,
      shows: 'lost-value',
      // The control kills instead, because this version has no option to fsync each write. A kill loses nothing that
      // the kernel has buffered.
      safe: { nemesis: 'kill:target=all,interval=50s,rounds=1' },
    }),
  ),
  row(
    'sys-lock-without-fencing',
    'easy',
    'direct',
    server('etcd', {
      workload: 'lock:hold=4s',
      nemesis: 'none',
      shows: 'outlived-lease',
      safe: { workload: 'lock:hold=4s,ttl=30s' },
    }),
  ),
  row('sys-mongo-write-concern-1', 'easy', 'direct', impossible('there is no adapter for MongoDB')),
  row(
    'sys-ephemeral-data-dir',
    'easy',
    'direct',
    impossible('no fault empties the disk of a node that is still a member'),
  ),
  row('sys-force-new-cluster', 'easy', 'direct', impossible('no fault restarts a server as a cluster of its own')),
];

import type { ConformanceCase } from '../../../src/scenarios/conformance/index.js';

/** A correct way to build the server in `test/guests/raft`. */
export interface Design {
  readonly name: string;
  /** Joined by "+". */
  readonly design: string;
  readonly batch: number;
}

const ETCD =
  'no-op+pre-vote+check-quorum+sticky+read-index+forwarding+heartbeats+pipeline+background-writes+late-apply+joint';

export const DESIGNS: readonly Design[] = [
  { name: 'paper', design: 'plain', batch: 0 },
  { name: 'etcd', design: ETCD, batch: 100 },
  {
    name: 'hashicorp',
    design: 'no-op+pre-vote+timed-quorum+sticky+read-index+heartbeats+calls+late-apply',
    batch: 100,
  },
  { name: 'thesis', design: 'no-op+check-quorum+sticky+read-index+calls+background-writes+joint', batch: 100 },
  { name: 'leases', design: `${ETCD.replace('+joint', '')}+leases+sessions`, batch: 0 },
  { name: 'old-leases', design: 'no-op+sticky+read-index+leases+background-writes+pipeline', batch: 100 },
  { name: 'one-by-one', design: 'no-op+read-index+forwarding+sessions+heartbeats', batch: 1 },
  { name: 'no-no-op', design: 'pre-vote+forwarding+sessions+pipeline+joint', batch: 100 },
];

/** The server in `test/guests/paxos`, which has one design. */
export const PAXOS: Design = { name: 'paxos', design: 'plain', batch: 0 };

/** Viewstamped Replication without a disk, in the same folder. */
export const VSR: Design = { name: 'vsr', design: 'plain', batch: 0 };

/** The features without which a mistake cannot be made, or can do no harm. "-" marks one that prevents it, and "|" a choice. */
const NEEDS: Readonly<Record<string, string>> = {
  'trusts-pre-vote': 'pre-vote',
  'counts-pre-votes': 'pre-vote',
  'counts-unsynced-self': 'background-writes',
  'repetition-skips-sync': 'background-writes',
  'truncation-keeps-durable-index': 'background-writes',
  'heartbeat-commits-all': 'heartbeats',
  'heartbeat-keeps-leader': 'heartbeats',
  // Any other request of a leader with a no-op replaces the longer log.
  'acknowledges-own-log': 'heartbeats|-no-op',
  'always-truncates': 'calls',
  'follower-reads-before-apply': 'read-index forwarding',
  'reads-before-term-commit': 'read-index',
  'stays-ready': 'read-index',
  'resumes-leading': 'read-index',
  'reads-before-apply': 'read-index late-apply',
  'reads-uncommitted': 'read-index',
  'counts-old-heartbeats': 'read-index',
  'any-follower-confirms': 'read-index',
  'learners-confirm': 'read-index',
  'lease-counts-ticks': 'leases',
  'votes-during-lease': 'leases',
  'votes-after-restart': 'leases',
  'lease-trusts-clock': 'read-index -leases',
  'lease-survives-transfer': 'leases',
  'obeys-old-transfers': 'leases',
  // Without pre-votes, the heir leaves the term before the leader gives up.
  'lease-resumes-after-transfer': 'leases pre-vote',
  'trusts-transfer': 'pre-vote',
  'applies-retries': 'sessions',
  'snapshot-omits-sessions': 'sessions',
  // Otherwise the leader steps down before an entry behind its removal is acknowledged.
  'leaver-counts-itself': 'batches',
  'stays-joint': 'joint',
  // A joint configuration needs the old majority too.
  'changes-before-term-commit': '-joint',
  'changes-overlap': '-joint',
  'forgets-uncommitted-change': '-joint',
  'truncation-keeps-change': '-joint',
  'snapshot-has-uncommitted-members': '-joint',
  'snapshot-keeps-change': '-joint',
  'drops-old-pre-votes': 'pre-vote',
  'snapshot-claims-commit': 'late-apply',
  'reads-share-round': 'read-index -leases',
  'leaver-fails-on-read': 'read-index -leases',
  'forwards-again-without-session': 'forwarding -sessions',
  'heartbeat-never-resumes': 'heartbeats -pipeline',
  'broken-calls-keep-slots': 'calls',
  'ignores-unknown-candidate': '-joint',
};

/** Two cases are for one mistake, each with its own way to change the members. */
const NEEDS_OF_CASES: Readonly<Record<string, string>> = {
  'leaving-leader': '-joint',
  'leaving-leader-after-joint': 'joint',
};

/** Whether this design can make the mistake in this case. */
export function canMake({ design, batch }: Design, mistake: string, { name, protocols }: ConformanceCase): boolean {
  if (protocols) return true;
  const features = [...design.split('+'), ...(batch === 1 ? [] : ['batches'])];
  return [NEEDS[mistake], NEEDS_OF_CASES[name]]
    .flatMap((needs) => needs?.split(' ') ?? [])
    .every((choice) =>
      choice.split('|').some((need) => features.includes(need.replace(/^-/, '')) !== need.startsWith('-')),
    );
}

import type { RaftMessage, RaftRecord } from '../../../../src/consensus/raft/index.js';
import type { BuiltInStep, EntryRef } from '../../../../src/core/history/trace.js';
import type { NodeId } from '../../../../src/core/kernel/ids.js';
import type { TestCluster, TestNode } from './cluster.js';

/** A log as a plain list from index 1; `null` where a snapshot has replaced the entry. */
type PlainLog = (EntryRef | null)[];

/**
 * Checks Raft's rules in the simplest possible way. It looks at every step and at every node's disk, and does not rely
 * on what a node says about others.
 */
export class Observer {
  readonly violations: string[] = [];
  readonly leaders = new Map<number, NodeId>();
  /** Committed entries of the cluster, by index. */
  readonly committed: EntryRef[] = [];
  private readonly logs = new Map<NodeId, PlainLog>();
  private readonly terms = new Map<NodeId, number>();
  /** Votes that were sent, by voter and term. */
  private readonly spokenVotes = new Map<string, NodeId>();
  /** The latest term that each node has sent in a message. */
  private readonly spokenTerm = new Map<NodeId, number>();
  snapshotsInstalled = 0;
  truncations = 0;

  constructor(private readonly cluster: TestCluster) {
    for (const id of cluster.ids) this.logs.set(id, []);
    cluster.onTrace = (node, step) => this.observe(node, step);
  }

  private observe(node: TestNode, step: BuiltInStep): void {
    const { id } = node;
    const log = this.logs.get(id) ?? [];
    switch (step.name) {
      case 'InitState': {
        this.logs.set(id, [...Array.from({ length: step.snapshotIndex }, () => null), ...step.log]);
        const spoken = this.spokenTerm.get(id) ?? 0;
        if (step.term < spoken)
          this.violated(`TermMonotonic: ${id} woke in term ${step.term}, having spoken in ${spoken}`);
        this.terms.set(id, step.term);
        break;
      }
      case 'UpdateTerm':
      case 'BecomeCandidate':
        this.terms.set(id, step.term);
        break;
      case 'BecomeLeader':
        this.checkElection(id, step.term, log);
        break;
      case 'Append':
        if (step.from <= log.length) this.truncations++;
        this.logs.set(id, [...log.slice(0, step.from - 1), ...step.entries]);
        this.checkLogMatching(id);
        break;
      case 'InstallSnapshot':
        this.snapshotsInstalled++;
        this.logs.set(id, [...Array.from({ length: step.index }, () => null), ...step.log]);
        break;
      case 'AdvanceCommit':
        if (step.leader) this.checkLeaderCommit(id, step.term, step.commitIndex, log);
        break;
      case 'Apply':
        for (const [offset, entry] of step.entries.entries()) this.checkApplied(id, step.from + offset, entry);
        break;
      case 'Send':
        this.checkPromise(node, step.to, step.message as RaftMessage);
        break;
    }
  }

  /** Checks Election Safety (Raft §5.2) over the whole history, and Leader Completeness (§5.4). */
  private checkElection(id: NodeId, term: number, log: PlainLog): void {
    const other = this.leaders.get(term);
    if (other !== undefined && other !== id) this.violated(`ElectionSafety: ${other} and ${id} led term ${term}`);
    this.leaders.set(term, id);
    for (const [position, entry] of this.committed.entries()) {
      const own = log[position];
      if (own === null) continue;
      if (!same(own, entry)) {
        this.violated(`LeaderCompleteness: ${id} leads term ${term} without committed entry ${position + 1}`);
        return;
      }
    }
  }

  /** Checks Log Matching (Raft §5.3): compares each pair of logs entry by entry. */
  private checkLogMatching(id: NodeId): void {
    const own = this.logs.get(id) ?? [];
    for (const [otherId, other] of this.logs) {
      if (otherId === id) continue;
      let agreed = false;
      for (let position = Math.min(own.length, other.length) - 1; position >= 0; position--) {
        const [a, b] = [own[position], other[position]];
        if (!a || !b) continue;
        if (a.term === b.term) agreed = true;
        if (agreed && !same(a, b)) {
          this.violated(`LogMatching: ${id} and ${otherId} differ at ${position + 1}, but agree after it`);
          return;
        }
      }
    }
  }

  /** Checks that the entry is of the leader's term and on the disks of a majority (Raft §5.4.2). */
  private checkLeaderCommit(id: NodeId, term: number, index: number, log: PlainLog): void {
    const entry = log[index - 1];
    if (!entry) return;
    if (entry.term !== term) this.violated(`CommitRule: ${id} committed ${index} of term ${entry.term} in ${term}`);
    const copies = this.cluster.ids.filter((node) => {
      const { log: durable } = durableOf(this.cluster.node(node));
      const found = durable[index - 1];
      return found === null || same(found, entry);
    });
    if (copies.length * 2 <= this.cluster.ids.length) {
      this.violated(`CommitQuorum: ${id} committed ${index} with copies on the disks of ${copies.join(', ')} alone`);
    }
  }

  /** Checks State Machine Safety: all nodes apply the same entry at each index. */
  private checkApplied(id: NodeId, index: number, entry: EntryRef): void {
    const known = this.committed[index - 1];
    if (known === undefined) {
      if (index !== this.committed.length + 1) this.violated(`AppliedContiguous: ${id} applied ${index} too early`);
      this.committed[index - 1] = entry;
    } else if (!same(known, entry)) {
      this.violated(`StateMachineSafety: ${id} applied another entry at ${index}`);
    }
  }

  /** Checks that the sender has on its disk what the message promises. */
  private checkPromise(node: TestNode, to: NodeId, message: RaftMessage): void {
    if ('preVote' in message && message.preVote) return;
    const { id } = node;
    const durable = durableOf(node);
    this.spokenTerm.set(id, Math.max(message.term, this.spokenTerm.get(id) ?? 0));
    if (message.type === 'RequestVoteResponse' && message.granted) {
      const slot = `${id} in term ${message.term}`;
      const given = this.spokenVotes.get(slot);
      if (given !== undefined && given !== to) this.violated(`VoteOnce: ${slot} voted for ${given} and ${to}`);
      this.spokenVotes.set(slot, to);
      const covered = durable.term > message.term || (durable.term === message.term && durable.votedFor === to);
      if (!covered) this.violated(`VoteDurable: ${slot} told its vote before it was on disk`);
    }
    // Check only acknowledgements of the current term: one from an earlier term describes the log as it was then.
    if (message.term === this.terms.get(id)) this.checkAcknowledged(id, acknowledgedBy(message), durable.log);
  }

  private checkAcknowledged(id: NodeId, index: number, durable: PlainLog): void {
    if (index === 0) return;
    const own = this.logs.get(id)?.[index - 1];
    const onDisk = durable[index - 1];
    if (onDisk === undefined || (own && onDisk && !same(own, onDisk))) {
      this.violated(`AckDurable: ${id} acknowledged ${index}, which its disk does not hold`);
    }
  }

  private violated(what: string): void {
    this.violations.push(what);
  }
}

/** The state that the node would recover from its disk now. */
export function durableOf(node: TestNode): { term: number; votedFor: NodeId | null; log: PlainLog } {
  let term = 0;
  let votedFor: NodeId | null = null;
  let log: PlainLog = [];
  for (const record of node.disk as readonly RaftRecord[]) {
    if (record.kind === 'hard-state') ({ term, votedFor } = record);
    else if (record.kind === 'snapshot') log = Array.from({ length: record.snapshot.index }, () => null);
    else if (record.kind === 'entries') log = [...log.slice(0, record.from - 1), ...record.entries];
  }
  return { term, votedFor, log };
}

function acknowledgedBy(message: RaftMessage): number {
  if (message.type === 'AppendEntriesResponse' && message.success) return message.matchIndex;
  if (message.type === 'InstallSnapshotResponse' && message.installed) return message.lastIncludedIndex;
  return 0;
}

function same(a: EntryRef | null | undefined, b: EntryRef | null | undefined): boolean {
  return a?.term === b?.term && a?.digest === b?.digest;
}

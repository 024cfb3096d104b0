import { entryAt, firstKnown } from '../../../../spec/log.js';
import { diskOf, durableIndexOf, type Entry, type Server, termAt } from '../../../../spec/raft/server.js';
import { EpochLeaders } from '../../../core/contracts/quorum-facts.js';
import type { BuiltInStep } from '../../../core/history/trace.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Witness, Witnesses } from '../../witnesses.js';
import type { RaftFindings } from './rules.js';
import type { RaftNode } from './timers/timing.js';

interface Commit extends Witness {
  readonly entry: Entry;
  /** The node's term. The entry was committed in this term or an earlier one. */
  readonly term: number;
}

/**
 * Who led each term, and what was committed at each index. The specification's invariants compare only the present
 * states, which lack a former leader and the commit index of a restarted node.
 */
export class LeadersAndCommits {
  readonly leaders = new EpochLeaders<Omit<Witness, 'index'> & { readonly node: NodeId }>();
  /** The first commit of the highest index. */
  highest: Commit | undefined;
  private readonly commits = new Witnesses<Commit>();
  /** For each node: the index up to which its process's commits have been compared. */
  private readonly comparedTo: number[] = [];
  /** For each node: the last entry on its disk when its process last installed a snapshot, if that entry was committed. */
  private readonly underSnapshot: (Commit | undefined)[] = [];

  constructor(private readonly safety: RaftFindings) {}

  /** Checks ElectionSafety and LeaderCompleteness. */
  elected({ self, state: { log } }: RaftNode, term: number, voters: readonly NodeId[]): void {
    const { safety, highest } = this;
    const leader = { self, timeUs: safety.nowUs, node: safety.ids[self] as NodeId };
    const became = `became leader of term ${term}`;
    const rival = this.leaders.rivalOf(term, leader);
    if (rival) {
      safety.report({
        rule: 'ElectionSafety',
        title: `${rival.node} and ${leader.node} were both leaders of term ${term}`,
        nodes: [rival.self, self],
        story: [safety.told(rival, became), safety.told(leader, `${became}, with votes from ${voters.join(', ')}`)],
      });
    }
    if (highest === undefined || highest.term >= term || highest.index < firstKnown(log)) return;
    const { index, entry } = highest;
    const own = entryAt(log, index);
    if (isSame(own, entry)) return;
    const instead = own ? `had ${describeEntry(index, own)} instead` : `ended at index ${log.length}`;
    safety.report({
      rule: 'LeaderCompleteness',
      title: `${leader.node} ${became} without the entry at index ${index}, which ${safety.ids[highest.self]} had committed in term ${highest.term}`,
      nodes: [highest.self, self],
      story: [this.told(highest), safety.told(leader, `${became}; its log ${instead}`)],
    });
  }

  /** Checks LogSurvivesRestart. The specification lets a snapshot that is not durable yet replace uncommitted entries. */
  restarts(
    { self, state }: RaftNode,
    { snapshotIndex, log, joinedIndex = 0 }: BuiltInStep & { name: 'InitState' },
  ): void {
    const { safety } = this;
    const [kept, end] = [this.underSnapshot[self], snapshotIndex + log.length];
    this.underSnapshot[self] = undefined;
    this.comparedTo[self] = snapshotIndex;
    if (!kept || end >= kept.index || end < durableIndexOf(state) || joinedIndex > (state.lostAt ?? 0)) return;
    safety.report({
      rule: 'LogSurvivesRestart',
      title: `${safety.ids[self]} lost the durable entry ${kept.index} in a restart`,
      nodes: [self],
      story: [
        this.told(kept),
        `${safety.ids[self]} had synced that entry before it installed a snapshot.`,
        safety.told(
          { self, timeUs: safety.nowUs },
          `restarted without the snapshot, and its log ended at index ${end}`,
        ),
      ],
    });
  }

  installs(node: RaftNode, index: number): void {
    const { self } = node;
    const { log } = diskOf(node.state);
    const last = log.length <= index ? this.commits.at(log.length) : undefined;
    const has = (some: Server['log']) => last && isSame(entryAt(some, last.index), last.entry);
    if (has(log) && has(node.shown('log'))) this.underSnapshot[self] = last;
    this.comparedTo[self] = Math.max(index, this.comparedTo[self] ?? 0);
  }

  /** Checks LogMatching. It holds for any two logs, also of different times, so it needs no consistent cut. */
  match(one: number, left: Server['log'], other: number, right: Server['log']): void {
    const { safety } = this;
    const first = Math.max(firstKnown(left), firstKnown(right));
    let [index, differing] = [Math.min(left.length, right.length), first];
    while (index >= first && termAt(left, index) !== termAt(right, index)) index--;
    while (differing <= index && isSame(entryAt(left, differing), entryAt(right, differing) as Entry)) differing++;
    if (differing > index) return;
    const [id, otherId] = [safety.ids[one], safety.ids[other]];
    const logs = one === other ? `an earlier and a later log of ${id}` : `logs of ${id} and ${otherId}`;
    const had = (log: Server['log']) => `had ${describeEntry(differing, entryAt(log, differing) as Entry)}`;
    safety.report({
      rule: 'LogMatching',
      title: `${logs} have the same term at index ${index}, but differ at index ${differing}`,
      nodes: [one, other],
      story: [`${id} ${had(left)}.`, safety.told({ self: other, timeUs: safety.nowUs }, had(right))],
    });
  }

  /** Checks CommittedLogAppendOnly. The specification lets a follower obey a leader that lacks committed entries. */
  appends({ self }: RaftNode, from: number): void {
    const { safety } = this;
    const commitIndex = this.comparedTo[self] ?? 0;
    if (from > commitIndex) return;
    const first = this.commits.at(from);
    safety.report({
      rule: 'CommittedLogAppendOnly',
      title: `${safety.ids[self]} removed entry ${from} from its log, although its commit index was ${commitIndex}`,
      nodes: [self],
      story: [
        ...(first ? [this.told(first)] : []),
        safety.told({ self, timeUs: safety.nowUs }, `replaced its log from index ${from} on`),
      ],
    });
  }

  /** Checks StateMachineSafety. */
  committed(node: RaftNode, term: number, commitIndex: number): void {
    const { safety, comparedTo } = this;
    const { self } = node;
    const log = node.shown('log');
    const last = Math.min(commitIndex, log.length);
    let isReported = false;
    for (let index = Math.max((comparedTo[self] ?? 0) + 1, firstKnown(log)); index <= last; index++) {
      const commit = { index, self, timeUs: safety.nowUs, entry: entryAt(log, index) as Entry, term };
      const first = this.commits.earlier(commit);
      comparedTo[self] = index;
      if (index > (this.highest?.index ?? 0)) this.highest = commit;
      if (first === undefined || isReported || isSame(first.entry, commit.entry)) continue;
      isReported = true;
      const [one, other] = [safety.ids[first.self], safety.ids[self]];
      safety.report({
        rule: 'StateMachineSafety',
        title: `${one === other ? `${one} committed two` : `${one} and ${other} committed`} different entries at index ${index}`,
        nodes: [first.self, self],
        story: [this.told(first), this.told(commit)],
      });
    }
  }

  told(commit: Commit): string {
    return this.safety.told(commit, `committed ${describeEntry(commit.index, commit.entry)}`);
  }
}

/** A trace need not repeat an entry's configuration, and the end of a snapshot has only a term. */
function isSame(one: Entry | undefined, other: Entry): boolean {
  return one?.term === other.term && (one.value === other.value || one.covered === true || other.covered === true);
}

/** "index 7 of term 2 (digest ab12)" */
function describeEntry(index: number, { term, value }: Entry): string {
  return `index ${index} of term ${term}${value === null ? '' : ` (digest ${value.toString(16)})`}`;
}

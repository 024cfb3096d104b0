import { entryAt, firstKnown } from '../../../../spec/log.js';
import type { Entry } from '../../../../spec/raft/server.js';
import { EpochLeaders } from '../../../core/contracts/quorum-facts.js';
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

  started({ self }: RaftNode, snapshotIndex: number): void {
    this.comparedTo[self] = snapshotIndex;
  }

  installed({ self }: RaftNode, index: number): void {
    this.comparedTo[self] = Math.max(index, this.comparedTo[self] ?? 0);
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

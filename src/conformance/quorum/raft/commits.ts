import { enumerated } from '../../../core/kernel/count.js';
import type { Finding } from '../../raft/partial/findings.js';
import { includes } from '../../raft/partial/range.js';
import { COMMIT_BY_HALF, COMMIT_QUORUM, PARTIAL_RULES } from '../../raft/partial/rules.js';
import { checkLaterLeaders, checkOtherCommits } from './agreement.js';
import { type RaftContext, reportFinding, type SeenMessage } from './context.js';
import { reportsEcho } from './echoes.js';
import type { LeaderLog } from './leader-logs.js';
import { leastCommitQuorum, supportOf } from './quorums.js';

/** The last index that was delivered to any node in this term. */
function delivered({ nodes }: RaftContext, term: number): number {
  return Math.max(...[...nodes.values()].map(({ offered }) => offered.get(term)?.end ?? 0));
}

/** The highest index that a majority may have acknowledged to the leader. The leader counts towards the majority. */
function onMajority(context: RaftContext, { acknowledged, leader, term }: LeaderLog): number {
  // It may have committed alone. Later leaders can know only of what was delivered.
  if (context.nodes.get(leader)?.isUnsureIn(term)) return delivered(context, term);
  const indexes = [Number.POSITIVE_INFINITY, ...acknowledged.values()];
  return indexes.sort((one, other) => other - one)[context.quorums.commit - 1] ?? 0;
}

/**
 * The highest index that the leader may have committed by counting acknowledgements. That is allowed only for an entry
 * of its own term (§5.4.2).
 */
function counted(context: RaftContext, leader: LeaderLog): number {
  const index = onMajority(context, leader);
  return leader.isVoid || includes(leader.log.termAt(index, leader.term), leader.term) ? index : 0;
}

/**
 * The highest index that may have been committed before `term`. Also counts acknowledgements, because a leader may stop
 * before it has sent its latest commit index.
 */
export function committedBefore(context: RaftContext, term: number): number {
  const most = (leader: LeaderLog) =>
    leader.isVoid ? Number.POSITIVE_INFINITY : Math.max(leader.commitIndex, counted(context, leader));
  return context.logs
    .allBefore(term)
    .reduce((highest, leader) => Math.max(highest, most(leader)), context.snapshotIndex);
}

/** Handles the commit index that a leader sends. */
export function checkCommitIndex(seen: SeenMessage, leader: LeaderLog): void {
  const { context, node, event, facts } = seen;
  const [index = 0, prevLogIndex = 0] = [facts.committed?.upTo, facts.holds?.slot];
  if (index > leader.commitIndex) {
    leader.commitIndex = index;
    context.findings.checked(PARTIAL_RULES.advanceCommitIndex);
    // A leader may cap the commit index in a message, at `prevLogIndex` or later.
    const finding =
      unfoundedCommit(seen, leader, index) ?? (index < prevLogIndex ? oldCommit(seen, leader) : undefined);
    if (finding !== undefined) {
      if (reportsEcho(seen, leader, finding, (term) => index <= (node.offered.get(term)?.commit ?? 0))) return;
      reportFinding(seen, finding);
    }
  }
  const entry = leader.knownUpTo(leader.commitIndex);
  if (entry === undefined || entry.index <= (leader.committed?.entry.index ?? 0)) return;
  leader.committed = { entry, line: event.line };
  checkLaterLeaders(seen, leader);
  if (context.settings.namesProperties) checkOtherCommits(seen, leader);
}

/**
 * Finds a new commit index that ends on an earlier term's entry, although acknowledgements of a later entry had arrived.
 * It did no harm, but suggests that the leader counts copies of such entries. So it is reported only as a warning.
 */
function oldCommit({ context, node }: SeenMessage, { log, term, commitIndex }: LeaderLog): Finding | undefined {
  const { to } = log.termAt(commitIndex, term);
  const { namesProperties, isStrict } = context.settings;
  if (!namesProperties || isStrict || to === 0 || to >= term || node.isUnsureIn(term)) return undefined;
  if (commitIndex <= committedBefore(context, term)) return undefined;
  return {
    rule: PARTIAL_RULES.advanceCommitIndex,
    evidence: [`No earlier leader can have committed index ${commitIndex}.`],
    allowed: `to advance its commit index only to an entry from its own term ${term} (Figure 8)`,
    did: `announced the commit index ${commitIndex} in term ${term}, which ends on an earlier term's entry`,
  };
}

/**
 * Checks a new commit index (§5.3, §5.4.2). Either the index was committed in an earlier term, or its entry is of the
 * leader's own term and a majority has acknowledged it.
 */
function unfoundedCommit(seen: SeenMessage, leader: LeaderLog, index: number): Finding | undefined {
  const { context, node } = seen;
  const { findings, settings, logs } = context;
  const { term } = leader;
  const terms = leader.log.termAt(index, term);
  if (terms.to === 0 || index <= context.snapshotIndex) return undefined;
  if (node.isUnsureIn(term)) return void context.allow('founder');
  const namesQuorum = settings.namesProperties === true;
  const isOwn = namesQuorum && terms.from === term;
  const support = supportOf(context, leader, index);
  const isCounted = !('copies' in support);
  if (isOwn ? isCounted : index <= counted(context, leader) || index <= committedBefore(context, term)) {
    const vouches = (earlier: LeaderLog) =>
      index <= earlier.commitIndex || supportOf(context, earlier, index).is === 'certain';
    if (!namesQuorum) return undefined;
    if (support.is === 'certain' || (!isOwn && logs.before(term).some(vouches))) findings.checked(COMMIT_QUORUM);
    else context.allow('copies' in support ? 'acknowledgements' : support.is);
    return undefined;
  }
  if (namesQuorum) findings.checked(COMMIT_QUORUM);
  const did = `committed index ${index} in term ${term}`;
  const first = `No earlier leader can have committed index ${index}.`;
  const acknowledged = onMajority(context, leader);
  if (!('copies' in support) || (!isOwn && acknowledged >= index)) {
    return {
      rule: PARTIAL_RULES.advanceCommitIndex,
      evidence: [
        first,
        `A majority had acknowledged entries up to index ${acknowledged}, but no entry from term ${term}.`,
      ],
      allowed: `to commit by counting replicas only if the entry is from its own term ${term} (Figure 8)`,
      did: `${did} by counting copies of an earlier term's entry`,
    };
  }
  const holders = [...leader.acknowledged].filter(([, last]) => last >= index).map(([follower]) => follower);
  // A majority may have an earlier term's entry without having told this leader.
  const mayHave = [...context.nodes.values()].filter(
    (each) => each === node || each.mayHave({ index, term: terms.from }),
  );
  const least = Math.min(context.quorums.commit, leastCommitQuorum(context, support.voters));
  const isOnMinority = isOwn || (terms.from === terms.to && mayHave.length < least);
  const rule = namesQuorum && isOnMinority ? COMMIT_QUORUM : PARTIAL_RULES.advanceCommitIndex;
  if (support.is === 'half') {
    context.quorums.commit = Math.min(context.quorums.commit, support.copies);
    context.commitsByHalf = true;
  }
  const { voters = [], unsure = [] } = node.possibleVoters?.[0] ?? {};
  const others = voters.length > 0 ? [node.id, ...holders].filter((id) => ![...voters, ...unsure].includes(id)) : [];
  const nodes = support.voters === context.nodes.size ? 'nodes' : 'voters';
  return {
    rule: support.is === 'half' ? COMMIT_BY_HALF : rule,
    evidence: [
      first,
      `In term ${term}, ${node.id} had received acknowledgements for index ${index} from ${enumerated(holders) || 'nobody'}.`,
      ...(others.length > 0 ? [`At that time, ${enumerated(others)} had no vote.`] : []),
    ],
    allowed: `to commit only what ${context.quorumOf('commit', support.voters)} ${nodes} had acknowledged in its term`,
    did: `${did}, which at most ${support.copies} of ${support.voters} ${nodes} had acknowledged`,
  };
}

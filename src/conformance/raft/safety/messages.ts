import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { NO_INDEX } from '../../trace-reader.js';
import { acknowledgedIndex, grantsPreVote, grantsVote } from '../message.js';
import type { RaftReader } from '../reader.js';
import type { ClusterFacts } from './cluster.js';
import { checkAckIsDurable, checkVoteIsDurable } from './durability.js';
import { answerPreVote, receiveVoteRequest } from './duties.js';
import { checkCandidateLog } from './elections.js';
import type { RaftNode } from './node.js';

// Checks a message that a node sends. Like `recordReceive`, it switches on the type first: within a case all messages have
// the same shape, so V8 reads their fields fast.

export function checkSend(
  cluster: ClusterFacts,
  node: RaftNode,
  to: NodeId,
  { type, term, message, peer: nodeIndex }: RaftReader,
): void {
  switch (type) {
    case 'AppendEntriesResponse':
    case 'InstallSnapshotResponse': {
      const index = acknowledgedIndex(message);
      checkAckIsDurable(cluster, node, { to, term, index });
      break;
    }
    case 'RequestVote':
      checkCandidateLog(cluster, node, message, term);
      break;
    case 'RequestVoteResponse':
      if (message.preVote === true) answerPreVote(cluster, node, nodeIndex);
      else if (term !== NO_INDEX && grantsVote(message)) checkVoteIsDurable(cluster, node, to, term);
      break;
  }
}

export function recordReceive(
  cluster: ClusterFacts,
  node: RaftNode,
  { type, term, message, peer: nodeIndex }: RaftReader,
): void {
  const peer = cluster.members[nodeIndex];
  if (peer === undefined || term === NO_INDEX) return;
  node.appendTerm = 0;
  switch (type) {
    case 'AppendEntries':
      node.appendTerm = term;
      receiveFromLeader(node, peer, term, cluster.nowUs);
      break;
    case 'InstallSnapshot':
    case 'TimeoutNow':
      receiveFromLeader(node, peer, term, cluster.nowUs);
      break;
    case 'AppendEntriesResponse':
    case 'InstallSnapshotResponse':
      learnTerm(node, peer, term, cluster.nowUs);
      if (term === node.term) {
        const index = acknowledgedIndex(message);
        if (index > (node.acknowledged[nodeIndex] as number)) node.acknowledged[nodeIndex] = index;
      }
      break;
    case 'RequestVote':
      receiveVoteRequest(cluster, node, peer, message, term);
      break;
    case 'RequestVoteResponse':
      if (!grantsPreVote(message)) learnTerm(node, peer, term, cluster.nowUs);
      if (term === node.term && grantsVote(message)) {
        node.granted[nodeIndex] = true;
        if (node.voters.includes(peer.id)) node.grants++;
      }
      break;
  }
}

function receiveFromLeader(node: RaftNode, leader: RaftNode, term: number, timeUs: Micros): void {
  learnTerm(node, leader, term, timeUs);
  // A message that deposes this node as leader also counts as hearing from a leader.
  if (term > node.term || (term === node.term && !node.leading)) node.heardFromLeaderUs = timeUs;
}

/**
 * Records that the node must enter the message's term if it is later than its own (§5.1). Not called for vote requests,
 * which a node may ignore while it hears from a leader (thesis §4.2.3).
 */
function learnTerm(node: RaftNode, { id: from }: RaftNode, term: number, timeUs: Micros): void {
  if (term > node.term) node.duty = { kind: 'enter-term', term, from, timeUs };
}

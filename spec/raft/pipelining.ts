import { nodeName } from '../specification.js';
import { entriesFor } from './actions.js';
import { answerOf, type Change, extend, type Setting } from './extend.js';
import { COMMIT_NEVER_FALLS, cannotAccept } from './handlers.js';
import type { AppendEntriesRequest, AppendEntriesResponse } from './messages.js';
import type { RaftSpecification } from './raft.js';
import { peersOf, range, type Server, snapshotIndexOf, termAt } from './server.js';

/**
 * Replication as real servers do it. A leader sends any part of its log at any time, without waiting for responses
 * (thesis §10.2.2), so it needs no `nextIndex`. Responses may then arrive out of order, so `matchIndex` and
 * `commitIndex` are never decreased. A rejection says where the logs differ (end of §5.3).
 */
export function pipelining(base: RaftSpecification, { defect }: Setting): RaftSpecification {
  const sendAny: Change<AppendEntriesRequest> = {
    choices: (_, node, self) =>
      peersOf(node, self).flatMap((to) =>
        range(node.matchIndex[to] as number, node.log.length).flatMap((previous) =>
          range(previous, node.log.length).map((last) => entriesFor(node, self, to, previous, last)),
        ),
      ),
    label: ({ to, prevLogIndex, entries }) => `to ${nodeName(to)}, ${entries.length} after index ${prevLogIndex}`,
    instead(_, request, { sends }) {
      sends.push(request);
    },
  };

  const hint: Change<AppendEntriesRequest> = {
    guards: [cannotAccept(defect)],
    effect(node, { term, prevLogIndex }, step) {
      const answer = answerOf<AppendEntriesResponse>(step);
      const follows = term === node.currentTerm && node.state === 'Follower';
      answer.prevLogIndex = prevLogIndex;
      answer.conflictTerm = follows ? termAt(node.log, prevLogIndex) : 0;
      answer.conflictIndex = follows ? conflictIndex(node, prevLogIndex) : 0;
    },
  };

  const keepHighest: Change<AppendEntriesResponse> = {
    instead(node, { from, matchIndex }) {
      if (matchIndex > (node.matchIndex[from] as number)) node.matchIndex = node.matchIndex.with(from, matchIndex);
    },
  };

  return extend(base, {
    changes: {
      AppendEntries: sendAny,
      AcceptAppendEntriesRequest: COMMIT_NEVER_FALLS,
      RejectAppendEntriesRequest: hint,
      HandleAppendEntriesResponse: keepHighest,
    },
    sentOnce: ({ type }) => type === 'AppendEntriesRequest',
    words: {
      message: (message) =>
        message.type === 'AppendEntriesResponse' && message.conflictIndex
          ? `conflict in term ${message.conflictTerm} from index ${message.conflictIndex}`
          : undefined,
    },
  });
}

/**
 * The first index after the snapshot whose term is that of the entry at `index`. If the log ends before `index`, the
 * first missing index.
 */
function conflictIndex(node: Server, index: number): number {
  const { log } = node;
  if (index > log.length) return log.length + 1;
  let [low, high] = [Math.min(index, snapshotIndexOf(node) + 1), index];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (termAt(log, middle) === termAt(log, index)) high = middle;
    else low = middle + 1;
  }
  return low;
}

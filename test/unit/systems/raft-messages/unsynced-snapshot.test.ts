import { expect, it } from 'vitest';
import { UnsyncedAnswers } from '../../../../src/systems/raft-messages/unsynced-answers.js';

it.each([
  [8, []],
  [9, ['acknowledgement']],
])('after a snapshot up to index 8, an acknowledgement of index %i without a sync gives %j', (matchIndex, found) => {
  const [toFollower, toLeader] = [
    { from: 'n1', to: 'n2' },
    { from: 'n2', to: 'n1' },
  ];
  const answers = new UnsyncedAnswers();
  const append = { type: 'AppendEntries', term: 2, prevLogIndex: 7 } as const;
  answers.sent(0, toFollower, { ...append, entries: [{ term: 2 }, { term: 2 }] }, 0);
  answers.delivered(toFollower, { type: 'InstallSnapshot', term: 2, lastIncludedIndex: 8 }, 0);
  answers.delivered(toFollower, { ...append, entryCount: 2 }, 0);
  answers.sent(1, toLeader, { type: 'AppendEntriesResponse', term: 2, success: true, matchIndex }, 0);
  expect([...answers.found.keys()]).toEqual(found);
});

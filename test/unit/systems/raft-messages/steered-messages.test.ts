import { expect, it } from 'vitest';
import type { Said } from '../../../../src/core/contracts/message-log.js';
import { Peers } from './peers.js';

it.each(['PreVoteReply', 'request_pre_vote_res'])('the steps take a bare %s for a refusal, not a campaign', (type) => {
  const noted: Said[] = [];
  const peers = new Peers({ raftWire: { note: (said) => noted.push(said) } });
  peers.write('n0', 'n1', { body: { type: 'PreVote', term: 2 } })();
  peers.write('n1', 'n0', { body: { type, term: 1 } })();
  expect(noted).toMatchObject([
    { type: 'RequestVote', facts: { isTentative: true } },
    { type: 'RequestVoteResponse', facts: { isTentative: true, refused: true } },
  ]);
});

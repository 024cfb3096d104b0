import { expect, it } from 'vitest';
import { raftSteadiness } from '../../../../src/systems/shared/raft-steadiness.js';

it('promises a steady leader only with options that give one', () => {
  const timeouts = { electionTimeoutMs: 500, heartbeatMs: 100 };
  expect(raftSteadiness(timeouts, 5)).toEqual({
    quorum: 3,
    electionMs: 1000,
    toleratedStallMs: 400,
    slowElections: expect.closeTo(0.1),
  });
  expect(raftSteadiness({ ...timeouts, heartbeatMs: 200 }, 5)).toBeUndefined();
  expect(raftSteadiness({ ...timeouts, checkQuorum: false }, 5)).toBeUndefined();
});

import { describe, expect, it } from 'vitest';
import { entriesOf } from '../../../../spec/log.js';
import { type Change, extend } from '../../../../spec/raft/extend.js';
import { type RaftSpecification, raft } from '../../../../spec/raft/raft.js';
import { explore } from '../../../../spec/search/explore.js';
import { sized } from '../../../support/nightly.js';
import { startingFrom, unsynced } from './starts.js';

/**
 * n1 may campaign, restart, and campaign in the same term again. Nobody replicates, and except at night nobody else
 * campaigns. PersistentBeforeAnswer is left out, because it states the rule that is tested here.
 */
function model(change: Change = {}): RaftSpecification {
  const whole = raft({ servers: 3, elections: 3, values: 1, restarts: 1, features: ['durability'] });
  const campaigns: Change = { ...change, choices: (choices, _, self) => (self < sized(1, 3) ? choices : []) };
  const changed = extend(whole, { changes: { RequestVote: campaigns, AppendEntries: { choices: () => [] } } });
  const stepInvariants = changed.stepInvariants.filter(({ name }) => name !== 'PersistentBeforeAnswer');
  return startingFrom({ ...changed, stepInvariants }, unsynced());
}

describe("a vote request that leaves before the candidate's own vote is on disk", () => {
  it('is safe if the log that it describes is on disk', () => {
    const { verdict, coverage } = explore(model());
    expect(verdict).toBe('valid');
    expect(coverage.find(({ name }) => name === 'BecomeLeader')?.generated).toBeGreaterThan(0);
  });

  it('otherwise elects a leader that has lost a committed entry', () => {
    const sendsAtOnce: Change = {
      effect(node, _, { sends }) {
        sends.push(...entriesOf(node.held ?? []).filter(({ type }) => type === 'RequestVoteRequest'));
        node.held = entriesOf(node.held ?? []).filter(({ type }) => type !== 'RequestVoteRequest');
      },
    };
    expect(explore(model(sendsAtOnce)).violation?.rule).toBe('LeaderCompleteness');
  });
});

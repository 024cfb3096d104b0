import { describe, expect, it } from 'vitest';
import { tracedRaft } from '../../../../spec/raft/traced.js';
import { RECEIVED_WAS_SENT } from '../../../../src/conformance/engine/receipts.js';
import { ANOMALY_KINDS } from '../../../../src/conformance/raft/describe-step.js';
import { RAFT_MUTANTS } from '../../../../src/consensus/mutants/raft.js';
import type { RaftOptions } from '../../../../src/consensus/raft/index.js';
import { runChaos } from '../raft/chaos.js';

/**
 * A mutant whose bug the simple checks of `observer.ts` find within a few seeds, and the violation that they report.
 */
interface Seen {
  readonly name: string;
  readonly violation: RegExp;
  readonly options?: Partial<RaftOptions>;
}

const SEEN: readonly Seen[] = [
  { name: 'elect-strict-term-never-reset-vote', violation: /NotRecovered/ },
  { name: 'elect-quorum-from-peers-half', violation: /ElectionSafety/ },
  { name: 'elect-double-vote', violation: /VoteOnce|ElectionSafety/ },
  {
    name: 'elect-vote-forgotten-on-leader-discovery',
    violation: /VoteOnce|ElectionSafety/,
    options: { preVote: false, checkQuorum: false },
  },
  { name: 'elect-no-uptodate-check', violation: /LeaderCompleteness/ },
  { name: 'persist-nothing', violation: /VoteDurable/ },
  { name: 'persist-vote-not-durable', violation: /VoteDurable/ },
  { name: 'persist-ack-before-fsync', violation: /AckDurable/ },
  { name: 'persist-leader-counts-unsynced-self', violation: /CommitQuorum/ },
  { name: 'repl-failed-write-keeps-entry', violation: /an append failed/ },
  { name: 'repl-truncate-on-match', violation: /AckDurable|LeaderCompleteness|CommitQuorum/ },
  { name: 'repl-skip-prevterm-check', violation: /LogMatching/ },
  { name: 'repl-rollback-on-stepdown', violation: /LeaderCompleteness|CommitQuorum/ },
  { name: 'commit-old-term-by-counting', violation: /CommitRule/ },
  { name: 'commit-self-majority-odd', violation: /CommitQuorum/ },
  {
    name: 'snap-omits-session-table',
    violation: /Duplicate|StaleOrLost/,
    options: { snapshotEntries: 10, trailingEntries: 0 },
  },
  { name: 'session-no-dedup', violation: /Duplicate/ },
  { name: 'read-leader-local', violation: /StaleOrLost/ },
  { name: 'read-index-before-term-commit', violation: /StaleOrLost/ },
];

describe('known bugs', () => {
  it('every mutant names an existing rule of step conformance, or the reason why no rule notices it', () => {
    const { actions, handlers, stepInvariants } = tracedRaft({ servers: 3, preVote: true });
    const names = [...actions, ...handlers, ...stepInvariants, RECEIVED_WAS_SENT].map(({ name }) => name);
    const rules = [...names.filter((name) => !(name in ANOMALY_KINDS)), ...Object.values(ANOMALY_KINDS)];
    for (const { kill } of RAFT_MUTANTS) {
      if ('rule' in kill.steps) expect(rules).toContain(kill.steps.rule);
      else expect(kill.steps.blind).toMatch(/\w+ \w+ \w+/);
    }
  });

  it.each(SEEN)('$name leads to the violation $violation', ({ name, violation, options = {} }) => {
    const mutant = RAFT_MUTANTS.find((each) => each.name === name);
    const found: string[] = [];
    for (let seed = 1; seed <= 12 && found.length === 0; seed++) {
      const nodes = mutant?.kill.nodes ?? 3 + (seed % 3);
      const { violations } = runChaos(seed, nodes, 3000, {
        preVote: seed % 2 === 0,
        checkQuorum: seed % 3 !== 0,
        mutant: name,
        ...options,
      });
      found.push(...violations);
    }
    expect(found[0]).toMatch(violation);
  });
});

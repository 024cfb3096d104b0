import { describe, expect, it } from 'vitest';
import type { Defect } from '../../spec/raft/defects.js';
import type { RaftSpecification } from '../../spec/raft/raft.js';
import { raftStepsChecker } from '../../src/conformance/raft/raft-steps.js';
import { RAFT_MUTANTS, type RaftMutant } from '../../src/consensus/mutants/raft.js';
import { judged } from '../support/broken-specifications.js';
import { sized } from '../support/nightly.js';
import { type Recorded, record } from './raft-specification.setup.js';

/**
 * Pairs each defect of the specification with a mutant that has the same bug. Only the first five are tested outside
 * the nightly run.
 */
const MATCHES: readonly (readonly [mutant: string, defect: Defect])[] = [
  ['read-leader-local', 'reads-leader-locally'],
  ['elect-no-uptodate-check', 'no-up-to-date-check'],
  ['commit-self-majority-odd', 'half-is-a-quorum'],
  ['member-changes-overlap', 'changes-overlap'],
  ['persist-ack-before-fsync', 'acknowledges-before-sync'],
  ['elect-double-vote', 'double-vote'],
  ['persist-vote-not-durable', 'votes-before-sync'],
  ['elect-quorum-from-peers-half', 'half-is-a-quorum'],
  ['commit-old-term-by-counting', 'commits-old-terms'],
  ['repl-skip-prevterm-check', 'no-previous-term-check'],
  ['snap-discards-valid-suffix', 'snapshot-discards-suffix'],
  ['snap-install-older-rolls-back', 'installs-older-snapshot'],
  ['read-index-before-term-commit', 'reads-before-term-commit'],
  ['read-index-old-heartbeat-acks', 'counts-old-rounds'],
  ['lease-no-drift-bound', 'lease-without-drift-bound'],
  ['member-change-before-term-commit', 'changes-before-term-commit'],
  ['member-removed-leader-counts-itself', 'removed-leader-counts-itself'],
  ['member-uses-committed-configuration', 'uses-committed-configuration'],
  ['member-snapshot-omits-configuration', 'snapshot-omits-configuration'],
  ['member-learner-decides', 'learners-count'],
  ['transfer-to-node-behind', 'asks-server-behind'],
  ['transfer-serves-clients', 'serves-while-transferring'],
  ['transfer-keeps-lease', 'keeps-lease-in-transfer'],
  ['persist-leader-counts-unsynced-self', 'counts-unsynced-self'],
];

/**
 * Removes the invariants, so that only the steps are checked. Otherwise an invariant might refuse the step that the
 * defect allows.
 */
function withoutInvariants(specification: RaftSpecification): RaftSpecification {
  const stepInvariants = specification.stepInvariants.map((rule) => ({ ...rule, violation: () => undefined }));
  return { ...specification, invariants: [], stepInvariants };
}

/** The trace of a mutant up to its first refused step, with the first seed that has one. */
async function refusedRun(mutant: string): Promise<Recorded | undefined> {
  const { kill } = RAFT_MUTANTS.find(({ name }) => name === mutant) as RaftMutant;
  const { nemesis, nodes = 5, options, workload = 'register', load } = kill;
  for (let seed = 1; seed <= 40; seed++) {
    const simulated = { nemesis, nodes, workload, seed, timeLimitMs: sized(4000, 30_000), load: { ...load } };
    const { events, context } = await record({ ...simulated, systemOptions: { ...options, mutant } });
    const [refusal] = (await judged(raftStepsChecker({ ...context, extend: withoutInvariants }), events)).anomalies;
    if (refusal) return { events: events.filter(({ timeUs }) => timeUs <= (refusal.toUs ?? 0)), context };
  }
  return undefined;
}

describe('the step of a mutant is refused, unless the specification has the same defect', () => {
  it.each(MATCHES.slice(0, sized(5, undefined)))('%s', async (mutant, defect) => {
    const run = await refusedRun(mutant);
    expect(run).toBeDefined();
    const { events, context } = run as Recorded;
    const judge = (given?: Defect) =>
      judged(raftStepsChecker({ ...context, extend: withoutInvariants, defect: given }), events);
    expect((await judge()).verdict).toBe('invalid');
    const { anomalies, facts } = await judge(defect);
    expect(anomalies.map(({ story }) => story)).toEqual([]);
    expect(facts.consumed).toBe(events.length);
  });
});

import { describe, expect, it } from 'vitest';
import type { Defect } from '../../spec/parallel-raft/defects.js';
import { parallelRaft } from '../../spec/parallel-raft/parallel-raft.js';
import { parallelRaftCheckers } from '../../src/conformance/parallel-raft/checkers.js';
import { parallelRaftMapping } from '../../src/conformance/parallel-raft/mapping.js';
import type { Checker } from '../../src/core/contracts/checker.js';
import type { TraceEvent } from '../../src/core/history/trace.js';
import { breakagesOf, isNoticed, judged } from '../support/broken-specifications.js';
import { type Simulated, simulatedTrace } from '../support/simulated-trace.js';
import { inTurn } from '../support/turns.js';

const NODES = ['n1', 'n2', 'n3'];
const SETTING = { nodes: NODES.length, window: 2 };
const OPTIONS = { lookBehind: SETTING.window, snapshotEntries: 20, trailingEntries: 5 };
const FAULTS =
  'partition:interval=300ms,duration=700ms,kill:target=leader,interval=500ms,duration=300ms,packet:kind=loss,interval=100ms';

function record(given: Partial<Simulated>, mutant?: string): Promise<TraceEvent[]> {
  const systemOptions = { ...OPTIONS, ...(mutant && { mutant }) };
  return simulatedTrace({
    system: 'parallel-raft',
    nodes: 3,
    nemesis: FAULTS,
    seed: 1,
    timeLimitMs: 5000,
    systemOptions,
    ...given,
  });
}

/** Feeds every event to both trace checkers, and returns the verdict of the step checker. */
function checker(specification = parallelRaft(SETTING), inOrder = true): Checker {
  const mapping = { ...parallelRaftMapping(SETTING, OPTIONS.trailingEntries), specification };
  const both = parallelRaftCheckers({ nodes: NODES, inOrder }, OPTIONS, mapping);
  return {
    ...both[1],
    observe(event) {
      for (const each of both) each.observe(event);
    },
  };
}

const correct = await record({});

describe('a correct run of ParallelRaft', () => {
  it('takes every step of the specification, and its invariants judge each leader', async () => {
    const { verdict, coverage = [], facts } = await judged(checker(), correct);
    expect(verdict).toBe('valid');
    expect(coverage.filter(({ kind, times }) => kind === 'action' && times === 0)).toEqual([]);
    expect(facts.cuts).toBe(1 + correct.filter(({ name }) => name === 'MergeLogs' || name === 'BecomeLeader').length);
  });

  it.for(breakagesOf(parallelRaft(SETTING)))('is no longer valid if $title', async ({ applyTo }) => {
    expect(await isNoticed([{ events: correct }], () => checker(applyTo(parallelRaft(SETTING))))).toBe(true);
  });

  it('is valid if the trace of one node is read after the other, as from containers', async () => {
    const byNode = NODES.flatMap((id) => correct.filter(({ node }) => node === id));
    const { verdict, facts } = await judged(checker(undefined, false), byNode);
    expect({ verdict, skipped: facts.skippedCuts }).toEqual({ verdict: 'valid', skipped: undefined });
  });

  it.for([1, 5, 40])('is valid if each killed process has lost its last %i events', async (lost) => {
    const byNode = NODES.flatMap((id) => {
      const own = correct.filter(({ node }) => node === id);
      return own.filter(
        ({ name }, at) =>
          name === 'StartNode' ||
          !own.slice(at, at + lost + 1).some((next) => next.name === 'StartNode' && next !== own[0]),
      );
    });
    expect(byNode.length).toBeLessThan(correct.length);
    expect((await judged(checker(undefined, false), byNode)).verdict).toBe('valid');
  });
});

describe('the step of a mutant is refused, unless the specification has the same defect', () => {
  inTurn(it).for<[mutant: string, defect: Defect, guard: string, seed: number]>([
    ['parallel-no-merge', 'no-merge', 'IsMerged', 2],
    ['parallel-stale-leader', 'elects-stale-logs', 'MayLead', 1],
    ['parallel-serves-before-merge', 'serves-before-merge', 'MergeIsExecuted', 1],
    ['parallel-window-ignored', 'ignores-window', 'AcceptsInWindow', 1],
    ['parallel-conflict-ignored', 'ignores-conflicts', 'AfterConflicts', 1],
  ])('%s', async ([mutant, defect, guard, seed]) => {
    const events = await record({ seed }, mutant);
    const [refusal] = (await judged(checker(), events)).anomalies;
    expect(refusal?.story[4]).toContain(`The guard that failed is ${guard}:`);
    const upToIt = events.filter(({ timeUs }) => timeUs <= (refusal?.toUs ?? 0));
    const defective = { ...parallelRaft({ ...SETTING, defect }), invariants: [], stepInvariants: [] };
    const { anomalies, facts } = await judged(checker(defective), upToIt);
    expect({ anomalies, consumed: facts.consumed }).toEqual({ anomalies: [], consumed: upToIt.length });
  });
});

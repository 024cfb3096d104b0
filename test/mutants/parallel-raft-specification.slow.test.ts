import { describe, expect, it } from 'vitest';
import type { Defect } from '../../spec/parallel-raft/defects.js';
import { parallelRaft } from '../../spec/parallel-raft/parallel-raft.js';
import { judged } from '../support/broken-specifications.js';
import { checker, record, SETTING } from './parallel-raft-specification.setup.js';

describe('the step of a mutant is refused, unless the specification has the same defect', () => {
  it.for<[mutant: string, defect: Defect, guard: string, seed: number]>([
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

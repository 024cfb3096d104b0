import { describe, expect, it } from 'vitest';
import { pbft } from '../../../../spec/pbft/pbft.js';
import { type PbftStepsContext, pbftStepsChecker, tracedBounds } from '../../../../src/conformance/pbft/pbft-steps.js';
import type { TraceEvent } from '../../../../src/core/history/trace.js';
import { nodeIds } from '../../../../src/core/kernel/ids.js';
import { breakagesOf, isNoticed, judged } from '../../../support/broken-specifications.js';
import { traceTraitors } from './chaos-run.js';

const CONTEXT: PbftStepsContext = {
  nodes: nodeIds(4),
  authentication: 'macs',
  logWindow: 20,
  checkpointInterval: 5,
  inOrder: true,
};

/**
 * Correct runs with a traitor, partitions and loss. The first has kills, and takes every step. The second has none,
 * because a restart excuses a missing batch.
 */
const RUNS = [{ seed: 1 }, { seed: 3, faults: { kills: false } }].map((run) => {
  const events: TraceEvent[] = [];
  traceTraitors({ ...run, size: 4, options: { authentication: 'macs' } }, (event) => events.push(event));
  return { events };
});

/** A breakage that no check can notice, because sending a message again changes no variable. */
const WITHOUT_EFFECT = 'SendAgain does nothing';

describe('the check of a correct run of PBFT', () => {
  const specification = pbft(tracedBounds(CONTEXT));

  it('accepts it', async () => {
    for (const { events } of RUNS) expect((await judged(pbftStepsChecker(CONTEXT), events)).verdict).toBe('valid');
  });

  it.for(breakagesOf(specification).filter(({ title }) => title !== WITHOUT_EFFECT))(
    'no longer accepts it if $title',
    async ({ applyTo }) => {
      const checker = () => pbftStepsChecker({ ...CONTEXT, specify: (bounds) => applyTo(pbft(bounds)) });
      expect(await isNoticed(RUNS, checker)).toBe(true);
    },
  );

  it('has all rules of the models, except those that stand for the messages of traitors, which a trace records', () => {
    const model = { replicas: 4, traitors: [0], views: 1, requests: 1, decisions: true };
    const names = [model, { ...model, restarts: 1, macs: true }].flatMap((bounds) => rulesOf(pbft(bounds)));
    expect(new Set(names.filter((name) => !rulesOf(specification).includes(name)))).toEqual(
      new Set(['TraitorPrePrepare', 'TraitorVotes', 'TraitorNewView']),
    );
  });
});

function rulesOf({ actions, handlers, invariants, stepInvariants }: ReturnType<typeof pbft>): string[] {
  return [...actions, ...handlers, ...invariants, ...stepInvariants].map(({ name }) => name);
}

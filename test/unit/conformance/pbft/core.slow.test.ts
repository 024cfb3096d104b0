import { describe, expect, it } from 'vitest';
import { pbftCheckers } from '../../../../src/conformance/pbft/checkers.js';
import { AUTHENTICATIONS } from '../../../../src/consensus/pbft/index.js';
import type { Checker } from '../../../../src/core/contracts/checker.js';
import type { TraceEvent } from '../../../../src/core/history/trace.js';
import { nodeIds } from '../../../../src/core/kernel/ids.js';
import { sized } from '../../../support/nightly.js';
import type { ChaosOptions } from '../../consensus/pbft/chaos.js';
import { traceChaos, traceTraitors } from './chaos-run.js';
import { nodeByNode } from './trace.js';

async function judged(checkers: readonly Checker[], events: readonly TraceEvent[]): Promise<string[]> {
  for (const event of events) for (const checker of checkers) checker.observe(event);
  const results = await Promise.all(checkers.map((checker) => checker.conclude(1000)));
  return results.map(({ verdict, summary }) => (verdict === 'valid' ? 'valid' : summary));
}

/**
 * The verdicts of both checkers for three readings of the events: in their real order, in that order but without
 * telling the checkers so, and sorted by node.
 */
async function readings(
  events: readonly TraceEvent[],
  nodes: readonly string[],
  authentication: (typeof AUTHENTICATIONS)[number],
): Promise<string[]> {
  const settings = { authentication, logWindow: 20, checkpointInterval: 5 };
  return [
    ...(await judged(pbftCheckers({ nodes, inOrder: true }, settings), events)),
    ...(await judged(pbftCheckers({ nodes, inOrder: false }, settings), events)),
    ...(await judged(pbftCheckers({ nodes, inOrder: false }, settings), nodeByNode(events, nodes))),
  ];
}

describe.each(AUTHENTICATIONS)('the core with %s under kills, partitions and loss', (authentication) => {
  it.each(sized([4, 5], [4, 5, 6, 7]))(
    'violates no rule with %d replicas, in whichever order the trace is read',
    async (size) => {
      const nodes = nodeIds(size);
      for (let seed = 1; seed <= sized(1, 2); seed++) {
        const events: TraceEvent[] = [];
        traceChaos({ seed: 1000 * size + seed, size, options: { authentication } }, (event) => events.push(event));
        const results = await readings(events, nodes, authentication);
        expect({ seed, results }).toEqual({ seed, results: results.map(() => 'valid') });
      }
    },
  );

  it.each(sized([4], [4, 7]))(
    'honest replicas violate no rule, even with traitors among the %d replicas',
    async (size) => {
      const nodes = nodeIds(size);
      for (let seed = 1; seed <= sized(2, 4); seed++) {
        const events: TraceEvent[] = [];
        traceTraitors({ seed: 2000 * size + seed, size, options: { authentication } }, (event) => events.push(event));
        expect(events.some(({ name }) => name === 'Turn')).toBe(true);
        const results = await readings(events, nodes, authentication);
        expect({ seed, results }).toEqual({ seed, results: results.map(() => 'valid') });
      }
    },
  );

  it('honest replicas violate no rule beside a traitor without a script', async () => {
    const events: TraceEvent[] = [];
    traceTraitors({ seed: 1, size: 4, options: { authentication } }, (event) => events.push(event), 1, ['fuzz']);
    expect(new Set(await readings(events, nodeIds(4), authentication))).toEqual(new Set(['valid']));
  });
});

it('a primary makes no proposal of its own before the pre-prepares with which its view begins', async () => {
  type Sized = ChaosOptions & { readonly size: number };
  type Trace = (options: Sized, observe: (event: TraceEvent) => void) => unknown;
  const verdictOf = (trace: Trace, options: Sized) => {
    const events: TraceEvent[] = [];
    trace({ ...options, options: { authentication: 'macs' } }, (event) => events.push(event));
    const settings = { authentication: 'macs', logWindow: 20, checkpointInterval: 5 } as const;
    return judged(pbftCheckers({ nodes: nodeIds(options.size), inOrder: true }, settings), events);
  };
  // In the first run, the view's checkpoint becomes stable as the view begins. In the second, the primary has the
  // checkpoint's state on its own disk.
  expect(await verdictOf(traceChaos, { seed: 7, size: 7 })).toEqual(['valid', 'valid']);
  expect(await verdictOf(traceTraitors, { seed: 5091, size: 5, faultsMs: 3000, recoveryMs: 1000 })).toEqual([
    'valid',
    'valid',
  ]);
});

import { type RunRecord, run } from 'assay';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { RequestDelays } from '../../../src/backends/network/request-delays.js';
import { NodeClock } from '../../../src/backends/sim/clocks.js';
import { SimNode } from '../../../src/backends/sim/node.js';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { type Mutation, neverHeals, onLinks, pretends } from './injectors.setup.js';

afterEach(() => vi.restoreAllMocks());

/** Makes a method do nothing. */
function idle<Name extends string>(
  { prototype }: { readonly prototype: Record<NoInfer<Name>, unknown> },
  method: Name,
): Mutation {
  return () => vi.spyOn(prototype as Record<string, () => void>, method as string).mockImplementation(() => {});
}

describe('the evidence of a run notices', () => {
  const NO_EFFECT = /could not confirm .* took effect/;
  const NOT_HEALED = /could not confirm .* was healed/;

  function runUnder(nemesis: string): Promise<RunRecord> {
    const nemeses = parsePluginSpecs('nemesis', nemesis).map(({ name, options }) => ({
      name,
      options: { ...options, interval: '500ms', duration: '2s' },
    }));
    const cluster = nemesis.startsWith('byzantine') ? { system: 'pbft', nodes: 4 } : { system: 'raft', nodes: 3 };
    return run({ ...cluster, nemeses, timeLimitMs: 5000, recoveryMs: 8000, rate: 20, seed: 1 });
  }

  it.each<[string, string, Mutation, RegExp]>([
    [
      'a partition that cuts nothing',
      'partition:shape=isolate-leader',
      onLinks((faults) => Object.assign(faults, { cuts: 0 })),
      NO_EFFECT,
    ],
    ['a heal that does not heal', 'partition:shape=isolate-leader', neverHeals, NOT_HEALED],
    ['a partition that only pretends', 'partition:shape=isolate-leader', pretends, /no leader change was seen/],
    ['a delay that delays nothing', 'packet:kind=delay', onLinks(({ delays }) => delays.pop()), NO_EFFECT],
    ['a loss that loses nothing', 'packet:kind=loss', onLinks(({ losses }) => losses.pop()), NO_EFFECT],
    [
      'a duplication without copies',
      'packet:kind=duplicate',
      onLinks(({ duplications }) => duplications.pop()),
      NO_EFFECT,
    ],
    [
      'a reordering that keeps the order',
      'packet:kind=reorder',
      onLinks(({ reorderings }) => reorderings.pop()),
      NO_EFFECT,
    ],
    [
      'late requests that are in time',
      'packet:kind=late-requests',
      () => vi.spyOn(RequestDelays.prototype, 'drawUs').mockReturnValue(0),
      NO_EFFECT,
    ],
    ['a kill that kills nothing', 'kill:target=leader', idle(SimNode, 'kill'), NO_EFFECT],
    ['a power failure that stops nothing', 'power:target=leader', idle(SimNode, 'losePower'), NO_EFFECT],
    ['a pause that pauses nothing', 'pause:target=leader', idle(SimNode, 'pause'), NO_EFFECT],
    ['a clock that does not jump', 'clock:kind=jump', idle(NodeClock, 'jumpWall'), NO_EFFECT],
    ['a clock that keeps its rate', 'clock:kind=rate', idle(NodeClock, 'setRate'), NO_EFFECT],
    ['a traitor that stays honest', 'byzantine:behaviour=wrong-digest,nodes=n2', idle(SimNode, 'turn'), NO_EFFECT],
  ])('%s', async (_, nemesis, mutate, reason) => {
    const correct = await runUnder(nemesis);
    expect(correct.verdict, correct.narrative.join(' ')).toBe('valid');
    mutate();
    const { verdict, checks, narrative } = await runUnder(nemesis);
    expect(checks.find(({ checker }) => checker === 'evidence')?.summary).toMatch(reason);
    // Unknown and not invalid, because the harness is broken, not the system.
    expect(verdict, narrative.join(' ')).toBe('unknown');
  });

  it('a pause that never ends, and does not blame the node', async () => {
    idle(SimNode, 'resume')();
    const { verdict, narrative } = await runUnder('pause:target=leader');
    expect(narrative.join(' ')).toContain('The simulator did not resume');
    expect(verdict).toBe('unknown');
  });
});

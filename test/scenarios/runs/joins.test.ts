import { run } from 'assay';
import { describe, expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { SHORT_TIMEOUTS } from '../../../src/consensus/mutants/raft/triggers.js';
import type { FaultEvent } from '../../../src/core/history/events.js';
import { nodesOf } from '../../../src/core/ports/faults.js';
import { violated } from '../../support/mutants.js';

/** The fault events of a run that replaces nodes on a slow network, without those of the network. */
async function faultsWith(nemesis: string): Promise<FaultEvent[]> {
  const others =
    'membership:change=replace,duration=300ms,interval=50ms,packet:kind=delay,links=all,delay=20ms,interval=1ms,duration=9s';
  const events: FaultEvent[] = [];
  const record = await run(
    {
      system: 'raft',
      nodes: 3,
      timeLimitMs: 4000,
      rate: 20,
      seed: 1,
      systemOptions: { ...SHORT_TIMEOUTS, snapshotEntries: 5, trailingEntries: 0 },
      nemeses: parsePluginSpecs('nemesis', `${others},${nemesis}`),
    },
    { onEvent: (event) => event.kind === 'fault' && event.nemesis !== 'packet' && events.push(event) },
  );
  expect(violated(record)).toEqual([]);
  expect(events.filter(({ probe }) => !probe.confirmed)).toEqual([]);
  return events;
}

/** The kills of a node that began while that node was being added again. */
function killsOfJoiners(events: readonly FaultEvent[]): FaultEvent[] {
  const joins = events.filter(({ fault, phase }) => fault.kind === 'remove-member' && phase === 'heal');
  return events.filter(
    ({ fault, phase, beganUs: atUs = 0 }) =>
      fault.kind === 'kill' &&
      phase === 'inject' &&
      joins.some(
        (join) => nodesOf(join.fault)[0] === fault.nodes[0] && (join.beganUs ?? 0) < atUs && atUs < join.timeUs,
      ),
  );
}

describe('a node that is being added again', () => {
  it('is hit by a nemesis with cue=join, and still becomes a member', async () => {
    const events = await faultsWith('kill:target=one,cue=join,duration=100ms,interval=1ms');
    expect(killsOfJoiners(events).length).toBeGreaterThan(1);
  });

  it('is spared by other nemeses', async () => {
    const events = await faultsWith('kill:target=one,duration=50ms,interval=50ms');
    expect(events.filter(({ fault }) => fault.kind === 'kill').length).toBeGreaterThan(10);
    expect(killsOfJoiners(events)).toEqual([]);
  });
});

import { describe, expect, it } from 'vitest';
import { PBFT_MUTANTS } from '../../../src/consensus/mutants/pbft.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import type { Fault } from '../../../src/core/ports/faults.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { CANDIDATES, NEED_LIES } from './bugs.js';

const catalogue = await loadCatalogue('test/guests/pbft');

describe("twins of the primary, in PBFT as a stranger's server", () => {
  /** With its twin, each pair of backups is a majority of five, but no quorum. */
  const fault: Fault = { kind: 'byzantine', nodes: ['n1'], behaviour: 'twin', against: ['n2', 'n3'] };
  const schedule = {
    shows: { checker: 'linearizability', rule: 'stale-read' },
    faults: [{ fromUs: 0, untilUs: 900_000, nemesis: 'byzantine', fault }],
  };

  async function play(systemOptions: Record<string, unknown>) {
    const events: RunEvent[] = [];
    const load = { timeLimitMs: 900, rate: 20, concurrency: 6 };
    const options = runOptions({ system: 'guest-pbft', nodes: 5, systemOptions, schedule, seed: 1, ...load });
    const { signal } = new AbortController();
    const record = await performTrial(options, { catalogue, signal, onEvent: (event) => events.push(event) });
    return { ...record, hits: events.flatMap((event) => (event.kind === 'fault' ? (event.probe.hits ?? []) : [])) };
  }

  it('split a cluster whose quorum is a majority, and the story names the twin', async () => {
    const { verdict, story = [] } = await play({ mutant: 'pbft-simple-majority-quorum' });
    expect(verdict).toBe('invalid');
    expect(story.join(' ')).toContain('n1 tells n4 and n5 one thing, and n1′ tells n2 and n3 another');
  });

  it('say different things to the correct cluster too, and do no harm', async () => {
    const { verdict, narrative, hits } = await play({});
    expect(verdict, narrative.join(' ')).toBe('valid');
    expect(hits).toMatchObject([{ node: 'n1' }]);
  });
});

it('each bug that is sorted for twins exists, and is sorted once', () => {
  const sorted = [...Object.keys(CANDIDATES), ...NEED_LIES];
  const known = PBFT_MUTANTS.map(({ name }) => name).filter((name) => sorted.includes(name));
  expect(sorted.sort()).toEqual(known.sort());
});

import { describe, expect, it } from 'vitest';
import { run } from '../../../src/library.js';
import { ALL_CASES } from '../../../src/scenarios/conformance/index.js';
import { PAXOS, VSR } from '../../bench/suite/designs.js';
import { playCases } from '../../bench/suite/matrix.js';
import { paxosCatalogue } from '../../support/cases.js';
import { lacksSupervisor } from '../../support/native.js';

const cannotRun = await lacksSupervisor();

it.skipIf(cannotRun).each([
  ['stops-at-hole', 'failed'],
  ['none', 'passed'],
])('a Multi-Paxos with the mistake %s has %s the case of a hole', async (mistake, wanted) => {
  const cases = ALL_CASES.filter(({ name }) => name === 'hole' || name === 'figure-8');
  const { rows, violations } = await playCases(cases, PAXOS, mistake, 1);
  expect(rows).toMatchObject([{ name: 'hole', result: wanted, properties: ['Chosen values are kept'] }]);
  expect(violations.length > 0).toBe(mistake !== 'none');
});

describe.skipIf(cannotRun)('Viewstamped Replication without a disk', () => {
  it.each([
    ['none', 'passed', 'entry-after-crash'],
    ['skips-recovery', 'failed', 'entry-after-crash'],
    ['recovers-from-one', 'failed', 'term-after-crash'],
    ['none', 'passed', 'read-with-minority'],
  ])('with the mistake %s has %s the case %s', async (mistake, wanted, name) => {
    const cases = ALL_CASES.filter((each) => each.name === name);
    const { rows, violations } = await playCases(cases, VSR, mistake, 1);
    expect(rows).toMatchObject([{ name, result: wanted }]);
    expect(violations.length > 0).toBe(mistake !== 'none');
  });

  it('is invalid if a node never recovers, although the others serve', async () => {
    const { checks } = await run(
      {
        ...{ system: 'switch-vsr', systemOptions: { mistake: 'never-recovers' }, backend: 'sim', nodes: 3, seed: 1 },
        ...{ rate: 10, timeLimitMs: 5000, nemeses: [{ name: 'kill', options: { target: 'one', interval: '1s' } }] },
      },
      { catalogue: await paxosCatalogue(), needsOnlyVerdict: true },
    );
    expect(checks.find(({ checker }) => checker === 'catch-up')?.verdict).toBe('invalid');
  });

  it('loses one node at a time when all are to be killed, and needs no syncs', async () => {
    const nemeses = [
      { name: 'kill', options: { target: 'all', interval: '1s', duration: '2s' } },
      { name: 'kill', options: { target: 'leader', interval: '1s', duration: '2s' } },
    ];
    const recovered = new Set<string>();
    const record = await run(
      { system: 'switch-vsr', backend: 'sim', nodes: 3, seed: 1, rate: 10, timeLimitMs: 20_000, nemeses },
      {
        catalogue: await paxosCatalogue(),
        onEvent: (event) => event.kind === 'note' && event.recovered && recovered.add(event.recovered),
      },
    );
    expect(record.verdict).toBe('valid');
    expect(record.checks.flatMap(({ marked = [] }) => marked)).toEqual([]);
    expect(JSON.stringify(record.facts)).toContain('more than 1 node without its state at a time');
    expect(recovered.size).toBeGreaterThan(1);
  });
});

import { loadCatalogue, run } from 'assay';
import { expect, it } from 'vitest';
import { find } from '../../../../src/run/catalogue/catalogue.js';
import { statusCheckers } from '../../../../src/run/judge/status-checkers.js';

const raft = find('system', 'raft', (await loadCatalogue('.')).systems);

it.each([
  ['sim', {}, true],
  ['docker', {}, false],
  ['docker', { toleratedStallMs: 400 }, true],
])('steady service in %s with %o is checked: %s', (backend, more, isChecked) => {
  const system = { ...raft, steadiness: () => ({ quorum: 2, electionMs: 1000, ...more }) };
  const checkers = statusCheckers(
    system,
    {},
    { backend, nodes: 3, timeLimitMs: 1000, recoveryMs: 1000, operationTimeoutMs: 5000 },
  );
  expect(checkers.some(({ name }) => name === 'steady-service')).toBe(isChecked);
});

it('a replica of PBFT that sends its status only once a minute is not left behind', async () => {
  const { checks } = await run({
    ...{ system: 'pbft', systemOptions: { statusMs: '60s' }, timeLimitMs: 8000, rate: 10, seed: 1 },
    nemeses: [{ name: 'partition', options: { shape: 'isolate-one', duration: '6s', interval: '2s' } }],
  });
  expect(checks.find(({ checker }) => checker === 'catch-up')?.summary).toContain('every node reached');
});

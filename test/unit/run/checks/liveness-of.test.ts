import { loadCatalogue, run } from 'assay';
import { expect, it } from 'vitest';
import type { System } from '../../../../src/core/contracts/system.js';
import { traitsByName } from '../../../../src/core/contracts/traits.js';
import { findPlugin } from '../../../../src/run/catalogue/catalogue.js';
import { createLivenessChecks } from '../../../../src/run/checks/liveness-of.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { invoke, phase } from '../../checkers/events.js';

const all = await loadCatalogue('.');
const raft = findPlugin('system', 'raft', all.systems);
const workload = findPlugin('workload', 'register', all.workloads);

function rulesOf(system: System, backend: string): string[] {
  const options = runOptions({ system: system.name, backend, nodes: 3 });
  const { liveness } = createLivenessChecks(
    { system, systemOptions: {}, workload, options, traits: traitsByName(backend) },
    true,
  );
  return liveness.rules.map(({ name }) => name);
}

it.each([
  ['sim', {}, true],
  ['docker', {}, false],
  ['docker', { toleratedStallMs: 400 }, true],
])('steady service in %s with %o is checked: %s', (backend, more, isChecked) => {
  const system = { ...raft, steadiness: () => ({ quorum: 2, electionMs: 1000, ...more }) };
  expect(rulesOf(system, backend).includes('steady-service')).toBe(isChecked);
});

it('one declared time of an election gives a system every rule', () => {
  const { steadiness: _a, catchUpMs: _b, membershipChangeMs: _c, atRestMs: _d, ...plain } = raft;
  expect(rulesOf(plain, 'docker')).toEqual(['availability']);
  const declaring = { ...plain, electionMs: () => 2000 };
  expect(rulesOf(declaring, 'sim')).toEqual(['steady-service', 'catch-up', 'membership', 'availability']);
  expect(rulesOf(declaring, 'docker')).toEqual(['steady-service', 'availability']);
});

it('a replica of PBFT that sends its status only once a minute is not left behind', async () => {
  const { checks } = await run({
    system: 'pbft',
    systemOptions: { statusMs: '60s' },
    timeLimitMs: 8000,
    rate: 10,
    seed: 1,
    nemeses: [{ name: 'partition', options: { shape: 'isolate-one', duration: '6s', interval: '2s' } }],
  });
  expect(checks.find(({ checker }) => checker === 'catch-up')?.summary).toContain('every node reached');
});

it.each(['sim', 'docker'])('in %s, a withdrawn promise of steady service is named as not judged', async (backend) => {
  const system = findPlugin('system', 'etcd', all.systems);
  const systemOptions = system.options.parse({ defragment: 'often' });
  const options = runOptions({ system: 'etcd', nodes: 3 });
  const { checkers } = createLivenessChecks(
    { system, systemOptions, workload, options, traits: traitsByName(backend) },
    false,
  );
  expect(await checkers.find(({ name }) => name === 'steady-service')?.conclude(0)).toMatchObject({
    caveat: 'not-judged',
    summary: expect.stringContaining('does not promise continuous availability'),
  });
});

it.each([
  ['false', 'valid'],
  ['true', 'invalid'],
])('with --pre-vote %s, 20 s in which etcd reports no leader and no new term are %s', async (preVote, verdict) => {
  const system = findPlugin('system', 'etcd', all.systems);
  const systemOptions = system.options.parse({ preVote });
  const options = runOptions({ system: 'etcd', nodes: 3 });
  const { checkers, liveness } = createLivenessChecks(
    { system, systemOptions, workload, options, traits: traitsByName('sim') },
    false,
  );
  const steady = checkers.find(({ name }) => name === 'steady-service');
  if (steady?.reads !== 'history') throw new Error('etcd promises steady service');
  for (const event of [phase(0, 'load'), invoke(100, 1, 'write'), phase(20_100, 'heal')]) {
    liveness.observe(event);
    steady.observe(event);
  }
  expect(await steady.conclude(0)).toMatchObject({ verdict });
});

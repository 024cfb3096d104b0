import { describe, expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../../src/cli/flags/parse-plugins.js';
import * as LISTS from '../../../../src/core/contracts/property-catalogue.js';
import { checksSection } from '../../../../src/results/report/page/checks-section.js';
import { verdictBanner } from '../../../../src/results/report/page/verdict-banner.js';
import type { RunView } from '../../../../src/results/report/run-view/run-view.js';
import { withProperties } from '../../../../src/results/store/upgrade/properties.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { catalogue } from '../../../mutants/known-bugs.js';
import { performHunted } from '../../../support/campaign-runs.js';
import { CASES, healed, KILLS_LEADER, mutant, simulated } from './cases.js';
import { rowsOf } from './rows.js';

it('each built-in property has a case that breaks it', () => {
  const properties = Object.values(LISTS).flatMap((list) => Object.values(list));
  expect(properties.filter((each) => !CASES.some(({ property }) => property === each))).toEqual([]);
});

describe.each(CASES)('the row of $property.name', ({ property: { name }, broken, sound }) => {
  it('turns red if the property is broken', async () => {
    expect(rowsOf(await broken())[name]).toMatch(/^broken: broken: \S/);
  });

  if (!sound) return;
  const [run, expected] = sound;
  it('gives the evidence of a correct run', async () => {
    const row = rowsOf(await run())[name];
    if (typeof expected === 'string') expect(row).toBe(expected);
    else expect(row).toMatch(expected);
  });

  it('is the same for a stored run whose checks have only facts', async () => {
    const judged = await run();
    const checks = judged.checks.map(({ properties: _, ...check }) => ({ ...check, anomalies: [] }));
    const upgraded = checks.map((check) => withProperties(check, { checks }));
    expect(rowsOf({ ...judged, checks: upgraded })[name]).toBe(rowsOf(judged)[name]);
  });
});

describe('a tick is earned', () => {
  it('a single node earns none for conformance, and the row says why', async () => {
    const run = await simulated('raft', 'none', { nodes: 1 })();
    expect(rowsOf(run)['Conformance to the spec']).toMatch(/^unchecked: .*a single node receives no message/);
  });

  it('a run without faults confirms nothing about faults or later leaders', async () => {
    const run = await simulated('raft', 'none', { nodes: 3, timeLimitMs: 8000, rate: 10, operationTimeoutMs: 1000 })();
    expect(run.checks.find(({ checker }) => checker === 'steady-service')?.caveat).toBeUndefined();
    expect(rowsOf(run)).toMatchObject({
      'Election Safety': 'holds: 1 election',
      'Leader Completeness': expect.stringMatching(/^unchecked: .*the leader never changed/),
      'Recovery after faults': expect.stringMatching(/^unchecked: .*no fault took effect/),
      'Service during faults': expect.stringMatching(/^unchecked: /),
    });
  });

  it('the calm after a short fault does not confirm the service during faults', async () => {
    const nemesis = 'kill:target=one,duration=200ms,interval=500ms,rounds=1';
    const run = await simulated('raft', nemesis, {
      nodes: 3,
      timeLimitMs: 12_000,
      rate: 10,
      operationTimeoutMs: 1000,
    })();
    expect(run.checks.find(({ checker }) => checker === 'steady-service')?.caveat).toBeUndefined();
    expect(rowsOf(run)).toMatchObject({
      'Recovery after faults': 'holds: 1 run',
      'Service during faults': expect.stringMatching(/^unchecked: .*no fault lasted long enough/),
    });
  });

  it('the recovery of a whole cluster does not confirm that of a bare majority', () => {
    expect(rowsOf(healed(50))['Majority recovery']).toMatch(/^unchecked: .*no majority was healed before/);
  });

  it('replicas that execute forged requests get no tick for Validity', async () => {
    const rows = rowsOf(await mutant('pbft', 'pbft-client-request-not-verified')());
    expect(rows.Linearizability).toMatch(/^broken/);
    expect(rows.Validity).not.toMatch(/^holds/);
  });

  it('conformance gets no tick beside a broken property of the protocol', async () => {
    const rows = rowsOf(await mutant('pbft', 'pbft-request-replay')());
    expect(rows['Conformance to the spec']).toMatch(/^partly: .*pbft-safety found a violation/);
  });
});

describe('with --without-traces', () => {
  const { OF_RAFT, OF_PBFT, OF_MULTIRAFT, OF_PARALLEL_RAFT, OF_CLUSTER } = LISTS;

  it.each([
    ['raft', OF_RAFT, {}],
    ['raft', OF_RAFT, { mutant: 'persist-vote-not-durable' }],
    ['pbft', OF_PBFT, {}],
    ['multiraft', { ...OF_RAFT, ...OF_MULTIRAFT }, { groups: 1 }],
    ['parallel-raft', OF_PARALLEL_RAFT, {}],
  ])('no property of the protocol of %s is judged, and its row says why (%$)', async (system, list, systemOptions) => {
    const nemeses = parsePluginSpecs('nemesis', KILLS_LEADER);
    const nodes = system === 'pbft' ? 4 : 3;
    const options = runOptions({ system, systemOptions, nodes, nemeses, timeLimitMs: 3000, rate: 20, seed: 1 });
    if ('mutant' in systemOptions) expect((await performHunted(options, catalogue)).verdict).toBe('invalid');
    const { verdict, properties = [] } = await performHunted(options, catalogue, false);
    expect(verdict).toBe('valid');
    const countOf = (name: string) => properties.find((each) => each.name === name);
    expect(countOf('Linearizability')?.runs).toEqual({ held: 1 });
    for (const { name } of [...Object.values(list), OF_CLUSTER.conformance]) {
      const { runs, lacks } = countOf(name) ?? {};
      expect({ name, runs, lacks }).toEqual({
        name,
        runs: { unchecked: 1 },
        lacks: { unchecked: "--without-traces ignores the nodes' steps" },
      });
    }
  });
});

it.each([
  ['elect-double-vote', 'raft-safety', 'VoteOnce</a></b> (§5.2): A node votes for at most one candidate'],
  [
    'elect-no-uptodate-check',
    'raft-steps',
    'HandleRequestVoteRequest</a></b> (§5.2, §5.4.1): A server grants one vote',
  ],
])('the report of %s defines the broken rule, and links to its property', async (name, checker, definition) => {
  const whole = await mutant('raft', name)();
  const run = { ...whole, checks: whole.checks.filter((check) => check.checker === checker) };
  const banner = verdictBanner({ run }).text;
  expect(/The rule .*?<\/p>/.exec(banner)?.[0]).toContain(definition);
  const [, target] = /The rule <b><a href="#([^"]+)"/.exec(banner) ?? [];
  expect(checksSection({ run } as RunView).text).toContain(`<dt id="${target}">Conformance to the spec</dt>`);
});

it("a refusal that is named after its theme is defined by its step's rule", async () => {
  const whole = await mutant('raft', 'elect-no-uptodate-check')();
  const checks = whole.checks
    .filter(({ checker }) => checker === 'raft-steps')
    .map((check) => ({ ...check, anomalies: check.anomalies.map((anomaly) => ({ ...anomaly, kind: 'Voting' })) }));
  expect(verdictBanner({ run: { ...whole, checks } }).text).toContain(
    'Voting</a></b> includes HandleRequestVoteRequest (',
  );
});

import { pbft, raft } from 'assay/systems';
import { describe, expect, it } from 'vitest';
import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import type { System } from '../../../src/core/contracts/system.js';
import { run } from '../../../src/library.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { sized } from '../../support/nightly.js';
import { checkOf, dropping, only, runOf, undeclared } from './runs.js';

const heal = 'majority-first';
const brief = (name: string, options = {}) => ({ name, options: { duration: '300ms', interval: '500ms', ...options } });

/** n3 hears everything and says nothing, so only n1 and n2 together make progress. */
const withMuteNode: System = dropping(raft, 0, (id, { kind }) => id === 'n3' && kind === 'send');

describe('a run that heals a majority first', () => {
  it.each([
    ['partition', {}],
    ['kill', { target: 'majority' }],
    ['membership', { change: 'joint' }],
  ])('sees a correct cluster converge in both steps after %s', async (name, options) => {
    for (let seed = 1; seed <= sized(1, 20); seed++) {
      const given = { nodes: 5, rate: 30, timeLimitMs: 5000, nemeses: [brief(name, options)], seed };
      const { verdict, facts } = checkOf(await runOf(raft, { ...given, heal }), 'healed-majority') ?? {};
      expect([verdict, Number(facts?.majorities) > 0, Number(facts?.clusters) > 0]).toEqual(['valid', true, true]);
    }
  });

  it('heals a whole quorum of PBFT, also with options under which it promises no steady service', async () => {
    const systemOptions = { faultyClients: true, authentication: 'macs' };
    const nemeses = [brief('kill', { target: 'one', rounds: 1 })];
    const record = await runOf(pbft, { heal, systemOptions, nemeses, nodes: 5, rate: 10, timeLimitMs: 1500 });
    expect(checkOf(record, 'healed-majority')).toMatchObject({ verdict: 'valid', facts: { majorities: 1 } });
  });

  it("does not wait for a hunt's last resort, or for a cue that never comes", async () => {
    const lastResort = { name: 'partition', options: { shape: 'isolate-leader', after: 'rounds', until: 'evidence' } };
    const uncued = brief('pause', { cue: 'rare', order: 'Never/Sent' });
    const given = {
      nodes: 3,
      rate: 30,
      timeLimitMs: 5000,
      nemeses: [brief('kill', { target: 'leader' }), uncued, lastResort],
    };
    const { facts } = checkOf(await runOf(raft, { ...given, heal }), 'healed-majority') ?? {};
    expect(facts?.majorities).toBeGreaterThan(2);
  });

  it('finds a majority that is stuck only while the rest stays out, and so does its schedule', async () => {
    const nemeses = [brief('kill', { target: 'leader', rounds: 1 })];
    const options: Partial<RunOptions> = { system: 'raft', nodes: 3, nemeses, rate: 20, timeLimitMs: 2000, seed: 1 };
    const catalogue = only(withMuteNode);
    expect(checkOf(await run({ ...options, system: 'raft' }, { catalogue }), 'availability')?.verdict).toBe('valid');

    const recorder = new ScheduleRecorder();
    const found = await run({ ...options, system: 'raft', heal }, { catalogue, onEvent: recorder.observe });
    const failure = { checker: 'healed-majority', rule: 'stuck-majority' };
    expect(firstFailureOf(found)).toEqual(failure);
    expect(firstFailureOf(await run(recorder.scheduled(found.options, failure), { catalogue }))).toEqual(failure);
  });

  it('keeps a fault with until=served until the rest is judged', async () => {
    const step = {
      name: 'partition',
      options: { shape: 'isolate-leader', after: 'calm', until: 'served', duration: '1ms', interval: '1s' },
    };
    const options = { system: 'raft', nodes: 3, nemeses: [step], rate: 20, timeLimitMs: 2000, seed: 1 };
    const record = await run({ ...options, heal }, { catalogue: only(withMuteNode) });
    expect(checkOf(record, 'healed-majority')?.anomalies[0]?.story[0]).toMatch(/^From \d\.\d+ s on/);
  });

  it('finds a node that stays behind until there is a new leader', async () => {
    const systemOptions = { mutant: 'snap-chunk-never-resent', snapshotEntries: 4, trailingEntries: 0 };
    const nemeses = [brief('partition', { shape: 'isolate-one', duration: '2s' })];
    const record = await runOf(raft, { heal, systemOptions, nemeses, rate: 30, timeLimitMs: 8000 });
    expect(checkOf(record, 'healed-majority')?.verdict).toBe('invalid');
  });

  it('says that it judges nothing if the system promises nothing', async () => {
    const record = await runOf(undeclared(raft), { heal, nemeses: [brief('kill')], rate: 30 });
    expect(checkOf(record, 'healed-majority')).toMatchObject({ caveat: 'not-judged' });
  });
});

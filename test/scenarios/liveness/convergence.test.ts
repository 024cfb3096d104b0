import { pbft, raft } from 'assay/systems';
import { describe, expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import { onlyReads } from '../../../src/core/history/only-reads.js';
import { run } from '../../../src/library.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { checkOf, dropping, only, runOf, undeclared } from './runs.js';

describe('the last phase ends', () => {
  it("although the adapter's `transferLeadership` never returns", async () => {
    const record = await runOf({ ...raft, transferLeadership: () => new Promise(() => {}) });
    expect(checkOf(record, 'at-rest')?.summary).toContain('the adapter did not return within');
  });
});

describe('a system that declares nothing', () => {
  it('is judged by every rule, and is valid if it is correct', async () => {
    const nemeses = [{ name: 'kill', options: { duration: '10s', interval: '1s', target: 'leader' } }];
    const { verdict, checks } = await runOf(undeclared(raft), { nemeses, timeLimitMs: 12_000, rate: 20 });
    const judged = checks.filter(({ caveat }) => caveat === undefined).map(({ checker }) => checker);
    expect([verdict, judged]).toEqual(['valid', expect.arrayContaining(['steady-service', 'catch-up', 'at-rest'])]);
  });

  it('gets only a warning if it passes the leadership on by design', async () => {
    let polls = 0;
    const status: System['status'] = async (_, node) => {
      const term = Math.floor(polls++ / 6);
      const leader = `n${1 + (term % 3)}`;
      return { up: true, term, leader, role: node === leader ? 'leader' : 'follower' };
    };
    const record = await runOf({ ...undeclared(raft), status });
    expect([record.verdict, checkOf(record, 'at-rest')?.caveat]).toEqual(['valid', 'warning']);
  });

  it('is invalid if a follower stays behind while updates succeed', async () => {
    const status: System['status'] = async (...asked) => {
      const real = await raft.status(...asked);
      return real.role === 'follower' && asked[1] === 'n3'
        ? { ...real, commitIndex: Math.min(9, real.commitIndex ?? 0) }
        : real;
    };
    const record = await runOf({ ...undeclared(raft), status }, { seed: 2 });
    expect(firstFailureOf(record)).toEqual({ checker: 'catch-up', rule: 'left-behind' });
    expect(record.narrative[0]).toContain('n3 stayed at commit index 9');
  });
});

describe('replicas of PBFT that answer no client', () => {
  const mute = (...nodes: string[]) => dropping(pbft, 1e6, (id, { kind }) => nodes.includes(id) && kind === 'reply');

  it('are a violation if it cannot', async () => {
    const record = await runOf(mute('n1', 'n2'), { nodes: 4, rate: 20 });
    expect(firstFailureOf(record)).toEqual({ checker: 'at-rest', rule: 'unanswered-request' });
  });
});

describe('a kind of operation that never succeeds', () => {
  const refusing = (isRefused: () => boolean): System => ({
    ...raft,
    client(context) {
      const real = (raft as System).client(context);
      return {
        invoke: async (each) =>
          each.f === 'cas' && isRefused() ? { type: 'fail', error: 'not supported' } : real.invoke(each),
      };
    },
  });

  it('makes a run invalid', async () => {
    const record = await runOf(refusing(() => true));
    expect(firstFailureOf(record)).toEqual({ checker: 'availability', rule: 'never-succeeded' });
    expect(record.narrative[0]).toMatch(/no cas ever succeeded: \d+ attempts failed under load, .* \(not supported\)/);
  });

  it('does not if it was only unlucky', async () => {
    let isResting = false;
    const onLivenessEvent = () => {
      isResting = true;
    };
    const catalogue = only(refusing(() => !isResting));
    const options = { system: 'raft', nodes: 3, nemeses: [], timeLimitMs: 1000, seed: 1 };
    const { verdict } = await run(options, { catalogue, onLivenessEvent });
    expect(verdict).toBe('valid');
  });
});

describe('a cluster that refuses transactions that write', () => {
  const readOnly = (fromUs: number, untilUs: number): System => ({
    ...raft,
    client(context) {
      const real = (raft as System).client(context);
      const isRefused = () => context.clock.nowUs() > fromUs && context.clock.nowUs() < untilUs;
      return {
        invoke: async (each) =>
          isRefused() && !onlyReads(each) ? { type: 'fail', error: 'read-only' } : real.invoke(each),
      };
    },
  });

  it('is stuck if it stays so, although it serves those that only read', async () => {
    const record = await runOf(readOnly(2e6, Number.POSITIVE_INFINITY), { workload: 'list-append', rate: 50 });
    expect(firstFailureOf(record)).toEqual({ checker: 'availability', rule: 'stuck' });
    expect(record.narrative[0]).toMatch(/no transaction that writes succeeded .* \(read-only\)/);
  });

  it('is valid if it soon serves them again', async () => {
    expect((await runOf(readOnly(2e6, 8e6), { workload: 'list-append', rate: 50 })).verdict).toBe('valid');
  });
});

describe('a run whose cluster hardly served', () => {
  const evidenceOf = async (system: System, faults: readonly (readonly [number, number, ...string[]])[]) => {
    const schedule: RunOptions['schedule'] = {
      faults: faults.map(([fromMs, untilMs, ...nodes]) => ({
        fromUs: 1000 * fromMs,
        untilUs: 1000 * untilMs,
        nemesis: 'kill',
        fault: { kind: 'kill', nodes },
      })),
    };
    return checkOf(await runOf(system, { timeLimitMs: 6500, rate: 20, schedule }), 'evidence');
  };

  it('gets a warning if nothing succeeded under faults that left a quorum', async () => {
    const neverHearsOfN3 = dropping(raft, 0, (id, { kind }) => id === 'n3' && kind === 'send');
    expect(await evidenceOf(neverHearsOfN3, [[1500, 6000, 'n1']])).toMatchObject({
      caveat: 'warning',
      summary: expect.stringContaining('No operation succeeded between'),
    });
  });

  it('gets no warning for what it could not serve without a quorum', async () => {
    const evidence = await evidenceOf(raft, [[1000, 6000, 'n1', 'n2', 'n3']]);
    expect([evidence?.verdict, evidence?.caveat]).toEqual(['valid', undefined]);
  });

  it('gets a warning if nearly all operations were dropped', async () => {
    const options = { rate: 10_000, concurrency: 1, timeLimitMs: 3000, schedule: { faults: [] } };
    const evidence = checkOf(await runOf(raft, options), 'evidence');
    expect(evidence).toMatchObject({ caveat: 'warning', summary: expect.stringContaining('operations were dropped') });
  });
});

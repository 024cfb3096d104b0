// Correct clusters that make a client or an operator wait, beside broken ones that look alike.
import { raft } from 'assay/systems';
import { describe, expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { Operation } from '../../../src/core/history/events.js';
import type { Micros } from '../../../src/core/kernel/units.js';
import { type Clock, sleep } from '../../../src/core/ports/clock.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { checkOf, runOf } from './runs.js';

const RAFT = raft as Required<System>;

/** Raft, whose clients get no answer to the operations for which `hangs` is true. */
function hanging(hangs: (operation: Operation, nowUs: Micros) => boolean): System {
  return {
    ...RAFT,
    client(context) {
      const real = RAFT.client(context);
      return {
        async invoke(operation) {
          if (!hangs(operation, context.clock.nowUs())) return real.invoke(operation);
          await sleep(context.clock, 1000 * context.timeoutMs);
          return { type: 'info', error: 'no answer' };
        },
      };
    },
  };
}

/** The load begins within the first second, so the recovery begins in the 61st. */
const PATIENT = { timeLimitMs: 60_000, recoveryMs: 4000, operationTimeoutMs: 100_000 };

describe.for([
  ['the other clients are idle', { ...PATIENT, rate: 0.2, concurrency: 50 }, 40e6],
  ['they occupy every client', { ...PATIENT, rate: 3, concurrency: 2 }, 50e6],
] as const)('if writes from before the heal hang, and %s', ([, load, fromUs]) => {
  const hangsUntil = (untilUs: Micros) => hanging(({ f }, nowUs) => f !== 'read' && nowUs > fromUs && nowUs < untilUs);

  it.for([1, 2, 3])('a cluster that serves new operations has recovered (seed %i)', async (seed) => {
    const record = await runOf(hangsUntil(60e6), { ...load, seed });
    expect(checkOf(record, 'availability')?.verdict).toBe('valid');
  });

  it.for([1, 2, 3])('a cluster at which new writes hang too has not recovered (seed %i)', async (seed) => {
    const record = await runOf(hangsUntil(70e6), { ...load, seed });
    expect(firstFailureOf(record)).toEqual({ checker: 'availability', rule: 'not-recovered' });
  });
});

describe('a leader at rest that refuses to promote a learner', () => {
  /** The learner is behind for this long after it was added. */
  function refusing(behindUs: Micros): System {
    let clock: Clock | undefined;
    let addedUs = 0;
    return {
      ...RAFT,
      client(context) {
        clock = context.clock;
        return RAFT.client(context);
      },
      async changeMembership(requests, leader, change, address) {
        const nowUs = clock?.nowUs() ?? 0;
        if (change.change === 'add') addedUs = nowUs;
        if (change.change === 'promote' && nowUs < addedUs + behindUs) return { confirmed: false, detail: 'behind' };
        return RAFT.changeMembership(requests, leader, change, address);
      },
    };
  }

  it.for([10e3, 10e6])('is correct if the learner is behind for %i µs', async (behindUs) => {
    const record = await runOf(refusing(behindUs), { timeLimitMs: 1000 });
    expect([record.verdict, checkOf(record, 'at-rest')?.caveat]).toEqual(['valid', undefined]);
    expect(checkOf(record, 'at-rest')?.summary).toContain('changes');
  });

  it('has a bug if it never does', async () => {
    const record = await runOf(refusing(Number.POSITIVE_INFINITY), { timeLimitMs: 1000 });
    expect(firstFailureOf(record)).toEqual({ checker: 'at-rest', rule: 'failed-change' });
    const tries = checkOf(record, 'at-rest')?.anomalies[0]?.story.filter((step) => step.startsWith('Try'));
    expect(tries?.map((step) => step.split('to promote').length - 1)).toEqual([1, 1, 1]);
  });
});

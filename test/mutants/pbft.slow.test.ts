import { describe, expect, it } from 'vitest';
import { PBFT_MUTANTS } from '../../src/consensus/mutants/pbft.js';
import { oneForEachHint, rulesBroken, runHint, violated } from '../support/mutants.js';
import { sized } from '../support/nightly.js';
import { catalogue, expectNoErrors, itNoticesEach, runLightly } from './known-bugs.js';

describe('known bugs of PBFT in the simulator', () => {
  itNoticesEach('$name is noticed by the $kill.noticedBy', 'pbft', PBFT_MUTANTS, { expectOf: expectNoErrors });
});

it('a timeout that does not grow shows in the trace, even if the cluster recovers', async () => {
  const mutant = PBFT_MUTANTS.find(({ name }) => name === 'pbft-vc-no-timeout-backoff');
  if (mutant === undefined) throw new Error('no such mutant');
  const kill = {
    nemesis: 'packet:kind=delay,links=all,delay=150ms,interval=50ms',
    options: { viewChangeTimeoutMs: 100, retryMs: 50 },
    load: { timeLimitMs: 1500, rate: 20 },
    noticedBy: 'steps',
  } as const;
  expect(rulesBroken(await runHint(catalogue, 'pbft', { ...mutant, kill }, 1), 'pbft-steps')).toEqual(['BackOff']);
});

it('a replayed first request is executed again only if its dropped session can be opened again', async () => {
  const mutant = PBFT_MUTANTS.find(({ name }) => name === 'pbft-dropped-session-reopened');
  if (mutant === undefined) throw new Error('no such mutant');
  expect(rulesBroken(await runHint(catalogue, 'pbft', mutant, 1), 'pbft-safety')).toEqual(['ExactlyOnce']);
  expect((await runHint(catalogue, 'pbft', mutant, 1, 'correct')).verdict).toBe('valid');
});

describe('the reference PBFT under the same faults', () => {
  it.each(oneForEachHint(PBFT_MUTANTS).slice(0, sized(1, undefined)))(
    'passes every check under the faults for $name',
    async (mutant) => {
      const record = await runLightly('pbft', mutant, 'correct');
      expect({ violated: violated(record), error: record.error }).toEqual({ violated: [], error: undefined });
    },
  );
});

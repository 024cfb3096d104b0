import { describe, expect, it } from 'vitest';
import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import { ledgers } from '../../../../../src/checkers/history/ledgers/checker.js';
import { linearizability } from '../../../../../src/checkers/history/linearizability/checker.js';
import { bank, check } from '../../../../../src/checkers/linearizability-checker/index.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { RunEvent } from '../../../../../src/core/history/events.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import { done, fail, info, invoke, ok } from '../../events.js';
import { type BankHistory, bankHistory, spoilBank } from '../../linearizability-checker/bank-histories.js';
import { anyShape } from '../../linearizability-checker/object-histories.js';

type Balances = Readonly<Record<string, number>>;

const key = 'k1';
const FIRST = { alice: 100, bob: 100 };
const opened = done(0, 10, 0, 'open', { key, value: FIRST });

const order = (from: string, to: string, amount: number) => ({ key, value: { from, to, amount } });
const transfer = (from: number, to: number, process: number, amount: number, left?: Balances) => [
  invoke(from, process, 'transfer', order('alice', 'bob', amount)),
  ok(to, process, 'transfer', { key, ...(left && { value: left }) }),
];
const refused = (from: number, to: number, process: number, amount: number, error = 'insufficient-funds') => [
  invoke(from, process, 'transfer', order('alice', 'bob', amount)),
  fail(to, process, 'transfer', { key, error }),
];
const read = (from: number, to: number, process: number, value: Balances) => [
  invoke(from, process, 'read', { key }),
  ok(to, process, 'read', { key, value }),
];

async function judge(...events: RunEvent[]): Promise<CheckResult> {
  // At equal times, completions come before invocations, because a client invokes an operation after it has received
  // the last result.
  const ordered = [...opened, ...events].sort(
    (left, right) => left.timeUs - right.timeUs || Number(left.kind === 'invoke') - Number(right.kind === 'invoke'),
  );
  const [plain, linearizable] = await checkEvents([ordered], [ledgers(), linearizability({ model: 'bank' })], 10_000);
  if (!plain || !linearizable) throw new Error('no result');
  // A history that the faster checker rejects must not be linearizable.
  if (plain.verdict === 'invalid') expect(linearizable.verdict).toBe('invalid');
  if (linearizable.verdict === 'valid') expect(plain.verdict).not.toBe('invalid');
  return plain;
}

const kind = async (...events: RunEvent[]) => (await judge(...events)).anomalies[0]?.kind;

describe('the checker of ledgers', () => {
  it('accepts a history in which each transfer happened once', async () => {
    const result = await judge(
      ...transfer(20, 40, 1, 30, { alice: 70, bob: 130 }),
      ...read(30, 35, 2, FIRST),
      ...refused(50, 60, 2, 80),
      ...read(70, 80, 3, { alice: 70, bob: 130 }),
    );
    expect(result.verdict).toBe('valid');
    expect(result.summary).toBe('1 transfer over 1 ledger agree with all balances in 2 reads.');
    expect(result.facts).toEqual({ ledgers: 1, reads: 2, transfers: 1, refused: 1, moved: 30 });
  });

  it('accepts both outcomes of a transfer whose outcome is unknown', async () => {
    const lost = [invoke(20, 1, 'transfer', order('alice', 'bob', 30)), info(25, 1, 'transfer', { key })];
    for (const value of [FIRST, { alice: 70, bob: 130 }]) {
      expect((await judge(...lost, ...read(30, 40, 2, value))).verdict).toBe('valid');
    }
    expect(await kind(...lost, ...read(30, 40, 2, { alice: 40, bob: 160 }))).toBe('executed-twice');
  });

  it('reports a transfer that happened twice', async () => {
    const result = await judge(
      ...read(20, 30, 2, FIRST),
      ...transfer(40, 60, 1, 30),
      ...transfer(40, 60, 3, 1),
      ...read(12_300, 12_310, 2, { alice: 39, bob: 161 }),
    );
    const [anomaly] = result.anomalies;
    expect(anomaly?.kind).toBe('executed-twice');
    expect(anomaly?.title).toBe(
      "process 2 read alice = 39 in k1 at 12.310 s, but alice must have at least 69, as if process 1's transfer of 30 had been carried out twice",
    );
    expect(anomaly?.story).toEqual([
      'k1 was opened with alice = 100, bob = 100 (total 200).',
      '0.020 s to 0.030 s: process 2 read alice = 100, bob = 100 in k1 (total 200).',
      '0.040 s to 0.060 s: process 1 transferred 30 from alice to bob, acknowledged.',
      '12.300 s to 12.310 s: process 2 read alice = 39, bob = 161 in k1 (total 200). This is the violation.',
      'alice started with 100. At least 0 had come in before this operation began, and at most 31 had gone out before it ended, so alice must have at least 69.',
      'All balances would be correct if that transfer had been carried out twice.',
    ]);
    expect(anomaly?.operations).toEqual([
      { process: 2, invokeUs: 20_000 },
      { process: 1, invokeUs: 40_000 },
      { process: 2, invokeUs: 12_300_000 },
    ]);
    expect(result.summary).toBe(`Wrong balances: ${anomaly?.title}.`);
  });

  it('reports it even if only the result of the transfer shows it', async () => {
    const result = await judge(...transfer(20, 40, 1, 30, { alice: 40, bob: 160 }));
    expect(result.anomalies[0]?.kind).toBe('executed-twice');
    expect(result.anomalies[0]?.story).toContain(
      '0.020 s to 0.040 s: process 1 transferred 30 from alice to bob in k1, which returned alice = 40, bob = 160. This is the violation.',
    );
  });

  it('reports an acknowledged transfer that was lost', async () => {
    const result = await judge(...transfer(20, 40, 1, 30), ...read(50, 60, 2, FIRST));
    expect(result.anomalies[0]?.kind).toBe('lost-transfer');
    expect(result.anomalies[0]?.title).toMatch(
      /read alice = 100 in k1 at 0\.060 s, but alice can have at most 70, as if process 1's transfer of 30 had been lost$/,
    );
    expect(result.anomalies[0]?.story).toContain(
      'alice started with 100. At most 0 had come in before this operation ended, and at least 30 had gone out before it began, so alice can have at most 70.',
    );
  });

  it('reports a failed transfer that happened anyway', async () => {
    const failed = refused(20, 40, 1, 30, 'no-leader');
    expect(await kind(...failed, ...read(30, 50, 2, { alice: 70, bob: 130 }))).toBe('wrong-balance');
  });

  it('reports a read that shows only one half of a transfer', async () => {
    const moving = transfer(20, 60, 1, 30, { alice: 70, bob: 130 });
    const taken = await judge(...moving, ...read(30, 40, 2, { alice: 70, bob: 100 }));
    expect(taken.anomalies[0]?.kind).toBe('torn-read');
    expect(taken.anomalies[0]?.title).toBe(
      "process 2 read a total of 170 in k1 at 0.040 s, but it must be 200: 30 too little, as if only half of process 1's transfer of 30 had happened",
    );
    expect(taken.anomalies[0]?.story.slice(1)).toEqual([
      'from 0.020 s: process 1 transferred 30 from alice to bob, no answer yet.',
      '0.030 s to 0.040 s: process 2 read alice = 70, bob = 100 in k1 (total 170). This is the violation.',
      'An amount of 30 was taken from alice but not added to bob. With both halves of the transfer, or neither, all balances would be correct.',
      'A transfer changes both accounts at the same moment, so the total never changes.',
    ]);
    const given = await judge(...moving, ...read(30, 40, 2, { alice: 100, bob: 130 }));
    expect(given.anomalies[0]?.kind).toBe('torn-read');
    expect(given.anomalies[0]?.title).toMatch(/it must be 200: 30 too much, as if only half/);
  });

  it('reports money or accounts that appeared from nowhere', async () => {
    expect(await kind(...read(20, 30, 2, { alice: 107, bob: 100 }))).toBe('wrong-sum');
    expect(await kind(...read(20, 30, 2, { alice: 100, bob: 100, carol: 7 }))).toBe('wrong-accounts');
    expect(await kind(...read(20, 30, 2, { alice: 200 }))).toBe('wrong-accounts');
  });

  it('reports an overdrawn account', async () => {
    const result = await judge(...transfer(20, 40, 1, 130, { alice: -30, bob: 230 }));
    expect(result.anomalies[0]?.kind).toBe('overdraft');
    expect(result.anomalies[0]?.title).toBe(
      "process 1's transfer of 130 from alice to bob returned alice = -30 in k1 at 0.040 s",
    );
    expect(await kind(...transfer(20, 40, 1, 130), ...read(50, 60, 2, { alice: -30, bob: 230 }))).toBe('overdraft');
  });

  it('does not blame a transfer that an earlier correct read already showed', async () => {
    const shown = [...transfer(20, 40, 1, 30), ...read(50, 60, 2, { alice: 70, bob: 130 })];
    expect(await kind(...shown, ...read(70, 80, 2, { alice: 40, bob: 160 }))).toBe('wrong-balance');
  });

  it('reports one violation for each wrong ledger', async () => {
    const wrong = { alice: 1, bob: 1 };
    const other = { key: 'k2', value: FIRST };
    const result = await judge(
      ...done(0, 10, 5, 'open', other),
      ...read(20, 30, 2, wrong),
      ...read(40, 50, 2, wrong),
      ...done(60, 70, 5, 'read', { key: 'k2', value: wrong }),
    );
    expect(result.anomalies.map(({ title }) => title.match(/^process \d|k\d/g))).toEqual([
      ['process 2', 'k1'],
      ['process 5', 'k2'],
    ]);
    expect(result.summary).toMatch(/\(in total, 2 of 2 ledgers are wrong\)\.$/);
  });

  it('is unknown if nothing was read, or if two opens disagree', async () => {
    expect((await judge()).verdict).toBe('unknown');
    const disputed = done(0, 10, 7, 'open', { key, value: { alice: 7 } });
    expect((await judge(...disputed, ...read(20, 30, 2, { alice: 7 }))).anomalies).toEqual([]);
  });
});

describe('a history that the checker of ledgers rejects', () => {
  /** Turns a history into events. Each operation has its own client. */
  function eventsOf(history: BankHistory): RunEvent[] {
    return history
      .flatMap(({ input, output, call, return: returned }, process): RunEvent[] => {
        const { f } = input;
        const { from, to, amount } = f === 'transfer' ? input : { from: '', to: '', amount: 0 };
        const value = f === 'open' ? input.balances : f === 'transfer' ? { from, to, amount } : null;
        const invoked = invoke(call, process, f, { value });
        if (returned === undefined) return [invoked];
        if (typeof output === 'string') return [invoked, fail(returned, process, f, { error: output })];
        return [invoked, ok(returned, process, f, { value: output ?? null })];
      })
      .sort(
        (left, right) => left.timeUs - right.timeUs || Number(right.kind === 'invoke') - Number(left.kind === 'invoke'),
      );
  }

  it('is not linearizable', async () => {
    let condemned = 0;
    for (let seed = 1; seed <= 2000; seed++) {
      const random = new Random(seed);
      const legal = bankHistory(random, anyShape(random, 30), {
        told: random.pick([0, 0.5, 1]),
        reads: 0.4,
        opens: 0.1,
      });
      const history = random.chance(0.5) ? spoilBank(random, legal) : legal;
      const [result] = await checkEvents([eventsOf(history)], [ledgers()], 10_000);
      if (result?.verdict !== 'invalid') continue;
      condemned++;
      expect(check(bank(), history, { explain: 0 }).verdict, `seed ${seed}: ${result.summary}`).toBe('illegal');
    }
    expect(condemned).toBeGreaterThan(150);
  });
});

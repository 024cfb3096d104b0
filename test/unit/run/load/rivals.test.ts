import { expect, it } from 'vitest';
import { RealClock } from '../../../../src/consensus/node/ports/clock.js';
import type { Operation } from '../../../../src/core/history/events.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { Entered } from '../../../../src/core/ports/functions.js';
import type { Aimed } from '../../../../src/run/load/aimed.js';
import type { ClientLoad } from '../../../../src/run/load/client-load.js';
import { Rivals } from '../../../../src/run/load/rivals.js';

/** What a hold of a write of `k1` asks the load for. */
function rivalOf(maySkip: boolean): Promise<Aimed> {
  return new Promise((asked) => {
    const outstandingOperations: Operation[] = [{ f: 'write', key: 'k1', value: 1 }];
    const ask = (request: Aimed) => Promise.resolve(asked(request));
    const load = () => ({ outstandingOperations, ask }) as unknown as ClientLoad;
    const context = { clock: new RealClock(), nodes: ['n1'], random: new Random(1), workload: {}, rewrites: () => 0 };
    new Rivals({ ...context, load, maySkip }).race({ node: 'n1' } as Entered, 60e6);
  });
}

it('a rival is an update of the held key, unless the workload does not bear skipped draws', async () => {
  const [skipping, plain] = [await rivalOf(true), await rivalOf(false)];
  const draws = [
    { f: 'read', key: 'k1' },
    { f: 'write', key: 'k2' },
    { f: 'write', key: 'k1' },
  ];
  expect(draws.map((each) => skipping.takes(each, 0))).toEqual([false, false, true]);
  expect(draws.map((each) => plain.takes(each, 0))).toEqual([true, true, true]);
});

import { describe, expect, it } from 'vitest';
import { awaitedLocations, describeMoved, MovedLocations } from '../../../../src/campaign/changed/moved-locations.js';
import type { WatchedTry } from '../../../../src/campaign/changed/one-try.js';
import type { FaultEvent } from '../../../../src/core/history/events.js';
import { RUN } from '../bugs/sample-bugs.js';

const AWAITED = 'serve#lock3';
const TIMED = { fromUs: 0, untilUs: 1, nemesis: 'stall', fault: { kind: 'pause', nodes: ['n1'] } } as const;
const schedule = { faults: [{ ...TIMED, at: { node: 'n1', function: AWAITED } }, TIMED] };

describe('the neighbours of a lock', () => {
  const names = [
    'quit',
    'xyz#lock1',
    'serves',
    'abc#lock1',
    'served#lock1',
    'serve',
    'serve#lock1',
    'serve(int)#lock4',
    AWAITED,
    'main',
  ];
  const functions = [
    { name: 'serve#lock2', firstUs: undefined },
    ...names.map((name) => ({ name, firstUs: ['xyz#lock1', 'main'].includes(name) ? 4 : 5 })),
  ];
  const seen = (...entered: string[]) =>
    awaitedLocations(
      schedule,
      { startUs: 5, injections: [{}, ...entered.map((name) => ({ at: { function: name } }))] as FaultEvent[] },
      functions,
    );

  it('are those that ran: first in its function, then with similar names, then the locks of the load', () => {
    const neighbours = [
      'serve(int)#lock4',
      'serve#lock1',
      'serve',
      'served#lock1',
      'serves',
      'abc#lock1',
      'xyz#lock1',
      'quit',
    ];
    expect(seen()).toEqual([{ name: AWAITED, isEntered: false, neighbours }]);
  });

  it('that is still taken are only the other locks of its function', () => {
    expect(seen(AWAITED)).toEqual([
      { name: AWAITED, isEntered: true, neighbours: ['serve(int)#lock4', 'serve#lock1'] },
    ]);
  });
});

describe('an attempt', () => {
  /** Returns its result, and the neighbours at which it made a run. */
  async function attempt(outcomes: Record<string, WatchedTry['outcome']>, locations = new MovedLocations()) {
    const { own, ...others } = outcomes;
    const awaited = [{ name: AWAITED, isEntered: own !== 'missed', neighbours: ['a', 'b', 'c'] }];
    let at = '';
    const tried = await locations.attempt({ ...RUN, schedule }, async (options): Promise<WatchedTry | undefined> => {
      const name = options.schedule?.faults[0]?.at?.function ?? '';
      expect(options.schedule?.faults[1]).toEqual(TIMED);
      if (name !== AWAITED) at += name;
      const outcome = name === AWAITED ? own : others[name];
      return outcome && { outcome, awaited };
    });
    return [tried?.outcome, tried?.instead, at].filter(Boolean).join(' ');
  }

  async function fourAttempts(outcomes: Parameters<typeof attempt>[0]) {
    const [locations, results] = [new MovedLocations(), [] as string[]];
    while (results.length < 4) results.push(await attempt(outcomes, locations));
    return results.slice(2);
  }

  it('fails if any neighbour does, and is not made if one is left out', async () => {
    for (const own of ['missed', 'passed'] as const)
      expect(await attempt({ own, a: 'passed', b: 'failed' })).toBe('failed ab');
    expect(await attempt({ own: 'failed' })).toBe('failed');
    expect(await attempt({ own: 'missed', a: 'passed' })).toBe('ab');
  });

  it('counts as its best neighbour if its location is gone, and soon skips those that are never entered', async () => {
    expect(await fourAttempts({ own: 'missed', a: 'missed', b: 'diverted', c: 'passed' })).toEqual([
      `passed ${AWAITED} abc`,
      `passed ${AWAITED} bc`,
    ]);
    expect(describeMoved([{ outcome: 'missed' }, { outcome: 'passed', instead: 'put' }])).toContain(
      'no longer reaches `put`',
    );
    expect(describeMoved([{ outcome: 'passed' }])).toBeUndefined();
  });

  it('gets no pass from a neighbour if any attempt has entered its location', async () => {
    const passing = { a: 'passed', b: 'passed', c: 'passed' } as const;
    expect(await fourAttempts({ own: 'diverted', ...passing })).toEqual(['diverted abc', 'diverted']);
    const locations = new MovedLocations();
    await attempt({ own: 'passed', ...passing }, locations);
    expect(await attempt({ own: 'missed', ...passing }, locations)).toBe('missed');
  });
});

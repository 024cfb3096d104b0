import { describe, expect, it } from 'vitest';
import { loadGuest } from '../../../../src/guests/load.js';
import { buildFolder, compileC, lacksSupervisor, outcomeOf } from '../../../support/native.js';
import { type StallTimes, simulatedStalls } from '../../../support/tcp-stalls.js';

const EARLY: StallTimes = { 'connect-once breaks': 3.05, 'user-3s breaks': 3.42 };
const recovers = (seconds: number): StallTimes => ({
  'plain recovers': seconds,
  'busy recovers': seconds,
  'user-120s recovers': seconds,
});

/** By the length of the cut, as `npm run bench -- tcp` has measured them on Linux. */
const REAL: readonly [number, StallTimes][] = [
  [30, { ...EARLY, ...recovers(53.7), 'connect recovers': 35.6, 'keep-alive breaks': 10.1 }],
  [5, { ...EARLY, ...recovers(6.78), 'connect recovers': 5.11 }],
  [
    1000,
    {
      ...EARLY,
      'plain breaks': 938,
      'busy breaks': 938,
      'user-120s breaks': 120.4,
      'connect breaks': 135,
      'keep-alive breaks': 10.2,
    },
  ],
];

describe.skipIf(await lacksSupervisor())("a Linux program's connections", () => {
  const folder = buildFolder();

  it('time out as on Linux once their window has stayed full for TCP_USER_TIMEOUT', async () => {
    const program = await loadGuest({ file: await compileC('full-window.c', folder), args: [] });
    expect((await outcomeOf(program, 1)).log).toContain('timed out after 8 s');
  });

  it.each(REAL)('break and recover as on Linux, in a cut of %i s', async (cutS, real) => {
    const simulated = await simulatedStalls(await compileC('stalls.c', folder), cutS);
    expect(Object.keys(simulated).sort()).toEqual(Object.keys(real).sort());
    // The kernel's timers are a few per cent late.
    for (const [what, seconds] of Object.entries(real))
      expect((simulated[what] ?? 0) / seconds, what).toBeCloseTo(1, 1);
  });
});

import { expect, it } from 'vitest';
import { HarnessClock } from '../../../../../src/backends/sim/clocks.js';
import { World } from '../../../../../src/backends/sim/world.js';
import type { ProgramRunner } from '../../../../../src/core/ports/programs.js';
import { runHelperProgram } from '../../../../../src/run/load/commands/helper-program.js';

/** Runs a chore for each of these numbers of seconds that its program takes. Returns how the programs ended. */
async function chores(...seconds: number[]): Promise<string[]> {
  const world = new World(undefined, true);
  const clock = new HarnessClock(world);
  const ends: string[] = [];
  const start: ProgramRunner['start'] = (_, { onEnd }) => {
    const timer = clock.setTimer(1e6 * (seconds[ends.length] ?? 0), () => {
      ends.push('exited');
      onEnd({ kind: 'exited', code: 0 });
    });
    const kill = () => {
      clock.clearTimer(timer);
      ends.push('killed');
    };
    return { write() {}, kill };
  };
  await world.run(async () => {
    for (const _ of seconds) await runHelperProgram({ start }, clock, 'n1', ['sync']);
  }, new AbortController().signal);
  return ends;
}

it('a chore that overruns is killed', async () => {
  expect(await chores(60)).toEqual(['killed']);
});

import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { HarnessClock } from '../../../../src/backends/sim/clocks.js';
import { World } from '../../../../src/backends/sim/world.js';
import { sleep } from '../../../../src/core/ports/clock.js';

const HOUR_MS = 3_600_000;
const { signal } = new AbortController();

/** Replaces real time. The returned function lets one turn of Node's event loop take that long. */
function slowTurns(): (ms: number) => Promise<void> {
  let nowMs = 0;
  const now = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => now.mockRestore());
  return async (ms) => {
    await setImmediate();
    nowMs += ms;
  };
}

describe("the simulator's limits of real time", () => {
  it('end a harness that waits for no event for 10 s', async () => {
    const turn = slowTurns();
    let turns = 0;
    let isOver = false;
    const main = async () => {
      for (; !isOver; turns++) await turn(10);
    };
    await expect(new World().run(main, signal)).rejects.toThrow('the simulation is stuck');
    isOver = true;
    expect(turns / 100).toBeCloseTo(10, 0);
  });

  it('do not end a harness that has stood at a breakpoint for hours', async () => {
    const turn = slowTurns();
    const main = async () => {
      for (let turns = 0; turns < 5; turns++) await turn(HOUR_MS);
      return 'ended';
    };
    expect(await new World().run(main, signal)).toBe('ended');
  });

  it.each([
    ['wait for', 'stands at a breakpoint for hours', 5, HOUR_MS, true],
    ['give up', 'takes a second in short turns', 100, 10, false],
  ])("%s a node's real work that %s", async (_, __, turns, ms, isAwaited) => {
    const turn = slowTurns();
    const world = new World();
    let left = turns;
    const work = async () => {
      for (; left > 0; left--) await turn(ms);
    };
    let working: Promise<void> | undefined;
    world.at(1, {
      happen() {
        working = work();
        world.pause(() => left > 0);
      },
    });
    const main = async () => {
      await sleep(new HarnessClock(world), 2);
      return left === 0;
    };
    expect(await world.run(main, signal)).toBe(isAwaited);
    await working;
  });
});

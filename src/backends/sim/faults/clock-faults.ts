import type { NodeId } from '../../../core/kernel/ids.js';
import { sleep } from '../../../core/ports/clock.js';
import { type ActiveFault, addUntilUndone, faultUndoneByRemoval } from '../../active-fault.js';
import type { NodesWithFaults } from './machines.js';

/** Time over which a clock's rate is measured. */
const MEASURE_RATE_US = 20_000;

/** Moves the wall clocks. */
export function jumpClocks(machines: NodesWithFaults, ids: readonly NodeId[], byMs: number): ActiveFault {
  const jump = (by: number) =>
    machines.probe(ids, async ({ node: { clock } }) => {
      const before = clock.wallMs() - machines.clock.wallMs();
      clock.jumpWall(by);
      const after = clock.wallMs() - machines.clock.wallMs();
      return {
        confirmed: Math.abs(after - before - by) < 1,
        detail: `the wall clock's offset from Assay's clock was ${signedMs(before)} and is now ${signedMs(after)}`,
      };
    });
  return { confirm: () => jump(byMs), undo: () => jump(-byMs) };
}

/** Changes the rate of the monotonic clocks. The rates of several faults multiply. */
export function skewClocks(machines: NodesWithFaults, ids: readonly NodeId[], rate: number): ActiveFault {
  const removals = machines.of(ids).map(({ faults }) => addUntilUndone(faults.clockRates, rate));
  const apply = () => {
    for (const { node, faults } of machines.of(ids)) node.clock.setRate(product(faults.clockRates));
    return machines.probe(ids, async ({ node: { clock }, faults }) => {
      const startUs = machines.clock.nowUs();
      const localStartUs = clock.nowUs();
      await sleep(machines.clock, MEASURE_RATE_US);
      const measured = (clock.nowUs() - localStartUs) / (machines.clock.nowUs() - startUs);
      return {
        confirmed: Math.abs(measured / product(faults.clockRates) - 1) < 0.01,
        detail: `monotonic clock runs ${measured.toFixed(3)} times as fast as the harness's`,
      };
    });
  };
  return faultUndoneByRemoval(removals, apply);
}

function product(factors: readonly number[]): number {
  return factors.reduce((result, factor) => result * factor, 1);
}

function signedMs(milliseconds: number): string {
  const rounded = Math.round(milliseconds);
  return `${rounded >= 0 ? '+' : '−'}${Math.abs(rounded)} ms`;
}

import type { SetUpContext } from '../../core/contracts/system-groups.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import { sleep } from '../../core/ports/clock.js';

const PAUSE_MS = 500;

/**
 * For `setUp`: repeats each node's command until it succeeds, as Docker does with a health check.
 *
 * @param limitMs for all nodes together. The default ends before `setUp` runs out of time.
 * @throws Error with the output of the command that still fails
 */
export async function untilHealthy(
  { nodes, execute, clock }: Pick<SetUpContext<unknown>, 'nodes' | 'execute' | 'clock'>,
  checks: Readonly<Record<NodeId, readonly string[] | undefined>>,
  limitMs = 50_000,
): Promise<void> {
  const untilUs = clock.nowUs() + usFromMs(limitMs);
  for (const node of nodes) {
    const command = checks[node];
    while (command !== undefined) {
      const { exitCode, output } = await execute(node, command);
      if (exitCode === 0) break;
      if (clock.nowUs() > untilUs) {
        throw new Error(
          `the health check of ${node} (${command.join(' ')}) ends with code ${exitCode}: ${output.trim()}`,
        );
      }
      await sleep(clock, usFromMs(PAUSE_MS));
    }
  }
}

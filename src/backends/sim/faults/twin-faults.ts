import type { NodeId } from '../../../core/kernel/ids.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { type Clock, sleep } from '../../../core/ports/clock.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import { twinOf } from '../../../core/ports/traitors.js';
import type { ActiveFault } from '../../active-fault.js';
import { TwinMessageLog } from '../twins/message-log.js';
import type { Twins } from '../twins/twins.js';
import type { NodesWithFaults } from './machines.js';

/** A twin may need more nodes to become ready than its side has. So the injection waits only this long. */
const READY_WITHIN_US = 10_000_000;
const LOOK_AGAIN_US = 10_000;

/** How long a twin outlives its fault. A fault that follows at once then takes it over, in whichever order the two come. */
const LAST_US = 1000;

/** Gives nodes a twin each, which only the nodes in `against` reach. A twin that runs already only changes its side. */
export function startTwins(
  machines: NodesWithFaults,
  twins: Twins,
  ids: readonly NodeId[],
  against: readonly NodeId[],
): ActiveFault {
  const { world, clock } = machines;
  const whoseEnded = (): Pick<ProbeResult, 'endedTwins'> => {
    const endedTwins = ids.filter((id) => twins.sides.hasTwin(id) && !twins.of(id).alive);
    return endedTwins.length > 0 ? { endedTwins } : {};
  };
  const restarted = whoseEnded();
  const splits = new Map(
    machines.of(ids).map(({ node: { id } }) => {
      const isNew = !twins.of(id).alive;
      const speeches = new TwinMessageLog(id, world);
      if (isNew) twins.sides.setStarting(id, true);
      const remove = twins.sides.add(id, { against, speeches });
      if (isNew) twins.of(id).start();
      return [id, { isNew, speeches, remove }];
    }),
  );
  return {
    async confirm() {
      const probe = await machines.probe(ids, async ({ node: { id } }) =>
        splits.get(id)?.isNew ? await untilReady(twins, id, clock) : { confirmed: true, detail: `${twinOf(id)} runs` },
      );
      return { ...probe, ...restarted };
    },
    async undo() {
      await sleep(clock, LAST_US);
      const ended = whoseEnded();
      const probe = await machines.probe(ids, async ({ node: { id } }) => {
        const { speeches, remove } = splits.get(id) as NonNullable<ReturnType<typeof splits.get>>;
        const ending = twins.of(id).alive ? '' : `; ${twinOf(id)} has ended by itself`;
        remove();
        if (!twins.sides.hasTwin(id)) twins.of(id).kill();
        const { detail, hits } = speeches.conclude();
        return { confirmed: true, detail: `${detail}${ending}`, hits };
      });
      return { ...probe, ...ended };
    },
  };
}

async function untilReady(twins: Twins, id: NodeId, clock: Clock): Promise<ProbeResult> {
  const twin = twins.of(id);
  const startUs = clock.nowUs();
  while (twin.alive && !twin.isReady && clock.nowUs() - startUs < READY_WITHIN_US) await sleep(clock, LOOK_AGAIN_US);
  twins.sides.setStarting(id, false);
  const state = twin.alive ? (twin.isReady ? 'is ready' : 'runs, but is not ready') : 'has ended by itself';
  return { confirmed: twin.alive, detail: `${twinOf(id)} ${state} after ${formatDuration(clock.nowUs() - startUs)}` };
}

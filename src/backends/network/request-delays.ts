import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Fault } from '../../core/ports/faults.js';
import type { ProbeResult } from '../../core/ports/probe.js';
import { type ActiveFault, addUntilUndone } from '../active-fault.js';

/** How many delays a probe samples for each node. The probe sends no real request. */
const PROBES = 200;

/**
 * A probe demands a late sample only if at least this many are expected. The probability of seeing none is then only 1
 * in 20,000.
 */
const SURELY_SOME = 10;

interface Lateness {
  readonly nodes: readonly NodeId[];
  readonly probability: number;
  readonly byUs: Micros;
}

/** The faults in force that hold back some requests of clients. */
export class RequestDelays {
  private readonly latenesses: Lateness[] = [];

  constructor(private readonly random: Random) {}

  /** Draws the extra delay of a client's next request to this node. */
  drawUs(id: NodeId): Micros {
    const { latenesses, random } = this;
    const held = latenesses.find(({ nodes, probability }) => nodes.includes(id) && random.chance(probability));
    return held ? random.int(Math.ceil(held.byUs / 2), 2 * held.byUs) : 0;
  }

  inject({ nodes, probability, byMs }: Extract<Fault, { kind: 'late-requests' }>): ActiveFault {
    const { latenesses } = this;
    const byUs = usFromMs(byMs);
    const probe = async (isRight: (late: number, node: NodeId) => boolean): Promise<ProbeResult> => {
      const counts = nodes.map((node) => ({
        node,
        late: Array.from({ length: PROBES }, () => this.drawUs(node)).filter((us) => us > 0).length,
      }));
      return {
        confirmed: counts.every(({ late, node }) => isRight(late, node)),
        detail: counts.map(({ node, late }) => `${node}: ${late} of ${PROBES} requests would be late`).join('; '),
      };
    };
    const remove = addUntilUndone(latenesses, { nodes, probability, byUs });
    return {
      confirm: () => probe((late) => late > 0 || byUs === 0 || probability * PROBES < SURELY_SOME),
      undo() {
        remove();
        return probe((late, node) => late === 0 || latenesses.some((other) => other.nodes.includes(node)));
      },
    };
  }
}

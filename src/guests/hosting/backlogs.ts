import type { NetworkLink } from '../../backends/network/network.js';
import type { World } from '../../backends/sim/world.js';
import type { Parcel } from '../../core/contracts/program.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';

/** How many of each link's latest messages are kept for late delivery. */
const LENGTH = 32;

/**
 * Implements the power-failure damage `backlog`: after its restart, the node first receives the messages that it
 * missed, as if its peers reconnected and flushed their queues. This matters because a node that has forgotten a
 * promise breaks it only if an old request arrives before newer messages do.
 */
export class RestartBacklogs {
  private readonly latest = new Map<NetworkLink, Parcel[]>();

  constructor(
    private readonly world: World,
    private readonly random: Random,
  ) {}

  add(link: NetworkLink, parcel: Parcel): void {
    const parcels = this.latest.get(link) ?? [];
    if (parcels.push(parcel) > LENGTH) parcels.shift();
    this.latest.set(link, parcels);
  }

  /** Delivers the messages peer by peer, each peer's in order. Cut links deliver nothing. */
  deliverTo(node: NodeId): void {
    const open = [...this.latest].filter(([{ link, isSilent }]) => link.to === node && !isSilent);
    for (const [{ link }, parcels] of this.random.shuffle(open)) {
      for (const parcel of parcels.splice(0)) {
        if (parcel.arriveLate && parcel.arriveLate() !== false)
          this.world.wiretap?.(link, { kind: 'message', content: parcel.content })(true);
      }
    }
  }
}

import type { Parcel } from '../../../../core/contracts/program.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import type { Random } from '../../../../core/kernel/random.js';
import type { NetworkLink } from '../../../network/network.js';

/** So many of the latest messages of each link may come late. */
const LENGTH = 32;

/**
 * The damage `backlog` of a power failure: the node's next process first gets the messages that its predecessors have missed,
 * as from peers that reconnect and empty their queues. A node that has forgotten a promise breaks it only if an old request
 * reaches it before the news do.
 */
export class Backlogs {
  private readonly latest = new Map<NetworkLink, Parcel[]>();

  constructor(private readonly random: Random) {}

  add(link: NetworkLink, parcel: Parcel): void {
    const parcels = this.latest.get(link) ?? [];
    if (parcels.push(parcel) > LENGTH) parcels.shift();
    this.latest.set(link, parcels);
  }

  /** One peer's messages after the other's, each in their order. Nothing passes a cut. */
  deliverTo(node: NodeId): void {
    const open = [...this.latest].filter(([{ link, isSilent }]) => link.to === node && !isSilent);
    for (const [, parcels] of this.random.shuffle(open)) for (const parcel of parcels.splice(0)) parcel.arriveLate?.();
  }
}

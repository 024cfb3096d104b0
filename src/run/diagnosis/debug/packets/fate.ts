import type { PacketEndpoints } from '../../../../backends/sim/wiretap.js';
import { formatDuration, type Micros } from '../../../../core/kernel/units.js';
import { isTwin } from '../../../../core/ports/traitors.js';

/** What becomes of a packet after it was sent. */
export class PacketFate {
  /** After this time, no copy arrives. */
  private latestUs: Micros;
  private readonly wasCutOff: boolean;
  private readonly tookUs: Micros[] = [];
  private foundReceiverDown = false;

  constructor(
    private readonly way: PacketEndpoints,
    private readonly sentUs: Micros,
  ) {
    const { link } = way;
    this.wasCutOff = link !== undefined && link.faults.cuts > 0;
    this.latestUs = sentUs + (link?.maxDisturbedDelayUs ?? Number.POSITIVE_INFINITY);
  }

  arrive(nowUs: Micros, isReceiverUp: boolean): void {
    if (isReceiverUp) this.tookUs.push(nowUs - this.sentUs);
    else this.foundReceiverDown = true;
    if (!this.way.link) this.latestUs = nowUs;
  }

  isSettled(nowUs: Micros): boolean {
    return nowUs > this.latestUs;
  }

  /** Names the ends if one is a twin, because its address does not tell. */
  get twins(): string | undefined {
    const { from, to } = this.way;
    return isTwin(from) || isTwin(to) ? `from ${from} to ${to}` : undefined;
  }

  /** Undefined for a packet that has arrived once, and in the usual time. */
  comment(nowUs: Micros): string | undefined {
    const { from, to, link } = this.way;
    const [firstUs, ...againUs] = this.tookUs;
    if (firstUs === undefined) {
      if (this.wasCutOff) return `lost: ${from} is cut off from ${to}`;
      if (this.foundReceiverDown) return `lost: ${to} is down`;
      return this.isSettled(nowUs) ? 'lost in transit' : 'still in transit when the capture ends';
    }
    const isLate = link !== undefined && firstUs > link.maxDelayUs;
    const kinds = [...(isLate ? ['delayed'] : []), ...(againUs.length > 0 ? ['duplicated'] : [])];
    if (kinds.length === 0) return undefined;
    return `${kinds.join(' and ')}: arrives after ${this.tookUs.map(formatDuration).join(' and ')}`;
  }
}

/** The comment on a frame that stands for these packets. */
export function frameComment(fates: readonly PacketFate[], nowUs: Micros): string | undefined {
  return [troubleOf(fates, nowUs), fates[0]?.twins].filter(Boolean).join('; ') || undefined;
}

function troubleOf(fates: readonly PacketFate[], nowUs: Micros): string | undefined {
  const comments = fates.map((fate) => fate.comment(nowUs));
  const lost = comments.filter((comment) => comment?.startsWith('lost'));
  if (lost.length > 0 && lost.length < fates.length) return `partly lost: ${lost.length} of its ${fates.length} writes`;
  return comments.find((comment) => comment !== undefined);
}

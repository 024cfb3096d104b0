import type { Micros } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import { CallbackPacket, type NetworkLink } from './network.js';

/** Result of the probe packets on one link. */
export interface LinkMeasurement {
  readonly link: NetworkLink;
  readonly sent: number;
  /** Number of distinct packets that arrived. */
  readonly arrived: number;
  /** Number of repeated arrivals. */
  readonly duplicates: number;
  /** Number of arrivals after a packet that was sent later. A late packet counts although its duplicate was on time. */
  readonly overtaken: number;
  /** Median delay; NaN if no packet arrived. */
  readonly delayUs: Micros;
  /** Lower quartile of the delays, which a few reordered packets hardly change; NaN if no packet arrived. */
  readonly earlyUs: Micros;
}

/** Maximum number of attempts. A measurement is repeated if a fault changed a link during it. */
const ATTEMPTS = 5;

/** Polling interval for a measurement that may end early. */
const LOOK_US = 20_000;

/** Whether the arrivals so far are enough to confirm the probe. */
export type IsProbeConfirmed = (measurements: readonly LinkMeasurement[]) => boolean;

/**
 * Sends `packets` packets at once over each link. Reports the arrivals once no more packets can arrive, or as soon as
 * `isShown` returns true.
 */
export async function measureLinks(
  clock: Clock,
  links: readonly NetworkLink[],
  packets: number,
  isShown?: IsProbeConfirmed,
): Promise<LinkMeasurement[]> {
  for (let attempt = 1; ; attempt++) {
    const revisions = links.map((link) => link.revision);
    const volleys = links.map((link) => new Volley(clock, link, packets));
    const waitUs = Math.max(0, ...links.map((link) => link.maxDisturbedDelayUs)) + 1000;
    const measurements = () => volleys.map((volley) => volley.measurement());
    for (let leftUs = waitUs, stepUs = isShown ? 1000 : waitUs; leftUs > 0; leftUs -= stepUs, stepUs = LOOK_US) {
      await sleep(clock, Math.min(leftUs, stepUs));
      if (isShown?.(measurements())) return measurements();
    }
    // Measure again if a fault changed a link during the measurement, because the result is then invalid.
    const changed = links.some((link, index) => link.revision !== revisions[index]);
    if (!changed || attempt === ATTEMPTS) return measurements();
  }
}

/** Packets sent over one link at one moment. */
class Volley {
  private readonly delaysUs: Micros[] = [];
  private readonly seen = new Set<number>();
  private highest = -1;
  private duplicates = 0;
  private overtaken = 0;
  private readonly sentUs: Micros;

  constructor(
    private readonly clock: Clock,
    private readonly link: NetworkLink,
    private readonly sent: number,
  ) {
    this.sentUs = clock.nowUs();
    for (let number = 0; number < sent; number++) {
      link.transmit(new CallbackPacket(link, () => this.arrived(number)));
    }
  }

  measurement(): LinkMeasurement {
    const { link, sent, duplicates, overtaken } = this;
    const delays = [...this.delaysUs].sort((left, right) => left - right);
    const delayUs = delays[Math.floor(delays.length / 2)] ?? Number.NaN;
    const earlyUs = delays[Math.floor(delays.length / 4)] ?? Number.NaN;
    return { link, sent, arrived: this.seen.size, duplicates, overtaken, delayUs, earlyUs };
  }

  private arrived(number: number): void {
    if (number < this.highest) this.overtaken++;
    else this.highest = number;
    if (this.seen.has(number)) {
      this.duplicates++;
      return;
    }
    this.seen.add(number);
    this.delaysUs.push(this.clock.nowUs() - this.sentUs);
  }
}

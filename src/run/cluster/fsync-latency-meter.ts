import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';

/**
 * Time between two measurements. It is longer than the interval between status polls, so that each measurement is
 * recorded with a status.
 */
const PAUSE_US = usFromMs(300);

/**
 * Measures the fsync latency on the nodes' machine. Status polls alone would not reveal a stalled disk, because a
 * server still answers them in time.
 */
export class FsyncLatencyMeter {
  private tookUs: Micros | undefined;
  private beganUs: Micros | undefined;
  private stopped = false;

  constructor(private readonly clock: Clock) {}

  /** Syncs again and again until {@link stop}. */
  async watch(sync: () => Promise<void>): Promise<void> {
    const { clock } = this;
    while (!this.stopped) {
      const beganUs = clock.nowUs();
      this.beganUs = beganUs;
      this.tookUs = await sync().then(
        () => clock.nowUs() - beganUs,
        () => undefined,
      );
      this.beganUs = undefined;
      await sleep(clock, PAUSE_US);
    }
  }

  stop(): void {
    this.stopped = true;
  }

  /** Duration of the latest sync, or of the one in progress if that is longer. Undefined unless the latest one succeeded. */
  latestUs(): Micros | undefined {
    const { tookUs, beganUs, clock } = this;
    return tookUs === undefined || beganUs === undefined ? tookUs : Math.max(tookUs, clock.nowUs() - beganUs);
  }
}

import type { Micros } from '../../../core/kernel/units.js';
import type { World } from '../world.js';
import type { RetransmitTimer, Sender } from './retransmission.js';

/** How long a connection survives a stall: each socket draws one of these. */
export const STALL_TIMEOUTS_US: readonly Micros[] = [2e6, 5e6, 15e6, 900e6, 900e6];

const WAIT_US = { first: 200_000, most: 3_200_000 } as const;

/** How long a connection request is retried while the listener's backlog is full. */
const PUT_OFF_US = 127_000_000;

/** The timers of runs and schedules without the option `linuxTcp`, whose failures may need them. */
export class LegacyRetransmission implements RetransmitTimer {
  private progressUs: Micros = 0;
  private isTimerSet = false;

  constructor(
    private readonly world: World,
    private readonly sender: Sender,
    private readonly patienceUs: Micros,
  ) {}

  onSend(isFirst: boolean): void {
    if (isFirst) this.onProgress();
    if (!this.isTimerSet) this.wait(WAIT_US.first);
  }

  onProgress(): void {
    this.progressUs = this.world.nowUs;
  }

  onClose(): void {}

  untilProbeUs(): Micros {
    return 0;
  }

  private wait(waitUs: Micros): void {
    const { world, sender } = this;
    this.isTimerSet = true;
    const happen = () => {
      this.isTimerSet = false;
      if (!sender.pending) return;
      const stalledUs = world.nowUs - this.progressUs;
      if (stalledUs < waitUs) this.wait(WAIT_US.first);
      else if (stalledUs > this.limitUs) sender.timeOut();
      else {
        sender.resend();
        this.wait(Math.min(2 * waitUs, WAIT_US.most));
      }
    };
    world.at(world.nowUs + waitUs, { happen });
  }

  private get limitUs(): Micros {
    const { pending, isPutOff, timeouts } = this.sender;
    const { userUs = Infinity, probes } = timeouts;
    const isProbing = probes && (pending === 'keep-alive' || pending === 'window-probe');
    const usualUs = pending === 'open' && isPutOff ? PUT_OFF_US : this.patienceUs;
    return Math.min(userUs, usualUs, isProbing ? probes.count * probes.everyUs : Infinity);
  }
}

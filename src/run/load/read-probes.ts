import { withTimeLimit } from '../../backends/time-limit.js';
import { type BlockedReadsCheck, PROMPT_ANSWER_US } from '../../checkers/liveness/reads-first.js';
import { UNCONDITIONAL_OPERATIONS } from '../../checkers/liveness/rest/unserved.js';
import type { Answer } from '../../core/contracts/system.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { ClientLoad } from './client-load.js';
import type { TargetedOperation } from './targeted-operation.js';

const POLL_US = usFromMs(10);

/** The gap between two reads. Until the nodes are settled, it is at least this share of the wait so far. */
const GAP = { leastUs: usFromMs(50), share: 0.12 } as const;

/** The share of the recovery in which updates may wait. `availability` needs them within its first half. */
const RECOVERY_SHARE = 0.4;

/** How many operations are drawn to find an update that cannot be refused. */
const MOST_DRAWS = 64;

/** After the update, the read is repeated until a client gets it that had asked before. Those may still be busy. */
const LAST_READS = { most: 40, gapUs: usFromMs(150) } as const;

/** Repeats a read that has succeeded before, and sends the operations that {@link BlockedReadsCheck} judges. */
export class ReadProbes {
  constructor(
    private readonly clock: Clock,
    private readonly load: () => ClientLoad,
    private readonly judge: BlockedReadsCheck,
  ) {}

  /** Whether there is a read to repeat, and none has succeeded since the latest fault. */
  get areNeeded(): boolean {
    return this.judge.read !== undefined && !this.judge.hasRead;
  }

  /**
   * Reads until a read succeeds, or for this long. No update may be invoked meanwhile.
   *
   * @returns whether it has ended because a settled cluster kept failing the reads
   */
  async areRefused(mostUs: Micros): Promise<boolean> {
    const { clock, judge } = this;
    const fromUs = clock.nowUs();
    let askedUs: Micros = Number.NEGATIVE_INFINITY;
    for (;;) {
      // A schedule replays each operation from a timer of its own.
      await sleep(clock, POLL_US);
      const nowUs = clock.nowUs();
      if (!this.areNeeded || nowUs - fromUs >= mostUs) return false;
      if (judge.isDue(nowUs)) return true;
      const { leader } = judge;
      const { outstanding, sustainedGapUs } = this.load();
      // A read that hangs occupies its client until the timeout, and the update needs a free one.
      const gapUs = Math.max(
        GAP.leastUs,
        leader === undefined ? GAP.share * (nowUs - fromUs) : 0,
        outstanding > 1 ? 2 * sustainedGapUs : 0,
      );
      if (nowUs - askedUs < gapUs) continue;
      askedUs = nowUs;
      void this.read(leader);
    }
  }

  /** Begins the run's recovery: the load waits until a read has succeeded. */
  beforeUpdates(recoveryUs: Micros): Promise<void> {
    return this.load().pausedFor(async () => {
      if (await this.areRefused(RECOVERY_SHARE * recoveryUs)) await this.tryUpdate();
    });
  }

  /** Shows whether an update is what the reads were waiting for. */
  private async tryUpdate(): Promise<void> {
    const { clock, judge } = this;
    const { leader } = judge;
    const promptly = (asked: Promise<Answer | undefined>) =>
      withTimeLimit(clock, PROMPT_ANSWER_US - POLL_US, asked, () => undefined);
    if (leader === undefined || (await promptly(this.read(leader)))?.type === 'ok') return;
    const update: TargetedOperation = {
      node: leader,
      takes: ({ f }, skipped) => (f !== 'read' && UNCONDITIONAL_OPERATIONS.has(f)) || skipped >= MOST_DRAWS,
    };
    if ((await promptly(this.load().ask(update)))?.type !== 'ok') return;
    for (let reads = 0; reads < LAST_READS.most; reads++) {
      if ((await promptly(this.read(leader)))?.type !== 'ok' || judge.anomaly) return;
      await sleep(clock, LAST_READS.gapUs);
    }
  }

  private async read(node: NodeId | undefined): Promise<Answer | undefined> {
    const { read } = this.judge;
    return read && (await this.load().ask({ ...read, ...(node !== undefined && { node }) }));
  }
}

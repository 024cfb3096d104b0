import { onlyReads } from '../../core/history/only-reads.js';
import type { Random } from '../../core/kernel/random.js';
import type { Micros } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { ClientLoad, LoadRestriction } from './client-load.js';
import type { ReadProbes } from './read-probes.js';

const POLL_US = 10_000;

/** A busy episode has several updates in flight as soon as messages are late. The most operations bound its cost. */
const BUSY = { meanGapUs: 1e6 / 150, mostOperations: 300 } as const;

interface EpisodeLoadContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly load: () => ClientLoad;
  /** Whether the workload bears it that some of its draws are never invoked. */
  readonly maySkip: boolean;
  /** Undefined if the run does not judge whether reads need an update. */
  readonly probes: ReadProbes | undefined;
  /** The longest wait for a read. */
  readonly patienceUs: Micros;
  readonly note: (text: string) => void;
}

/** While an episode plays its faults, leaves only reads, only updates or nothing of the load, or adds to it. */
export class EpisodeLoad {
  private current: { readonly only: LoadRestriction; readonly fromUs: Micros; readonly lift: () => void } | undefined;
  /** For how long earlier episodes have restricted the load. */
  restrictedUs: Micros = 0;

  constructor(private readonly context: EpisodeLoadContext) {}

  get withholdsUpdates(): boolean {
    return this.current !== undefined && this.current.only !== 'updates';
  }

  /**
   * Plays the faults. If they had no updates, it goes on to read before anybody writes.
   *
   * @returns false if the healed cluster refuses those reads. The run's recovery judges that, so the updates stay away.
   */
  async during(wanted: LoadRestriction | 'busy', play: () => Promise<unknown>): Promise<boolean> {
    if (wanted === 'busy') return await this.busyDuring(play);
    const { clock, load, maySkip, probes, patienceUs, note } = this.context;
    const only = maySkip ? wanted : 'none';
    if (only !== wanted)
      note(`the episode has no load in place of only ${wanted}, because the workload lacks \`readsOf\``);
    this.restrict(only);
    // A client would take its update to the next leader.
    while (this.withholdsUpdates && !load().outstandingOperations.every(onlyReads)) await sleep(clock, POLL_US);
    await play();
    if (this.withholdsUpdates && probes?.areNeeded) {
      this.restrict('reads');
      if (await load().pausedFor(() => probes.areRefused(patienceUs))) return false;
    }
    this.lift();
    return true;
  }

  lift(): void {
    if (!this.current) return;
    this.current.lift();
    this.restrictedUs += this.context.clock.nowUs() - this.current.fromUs;
    this.current = undefined;
  }

  private async busyDuring(play: () => Promise<unknown>): Promise<true> {
    const { clock, random, load } = this.context;
    let left: number = BUSY.mostOperations;
    const later = () => clock.setTimer(random.int(1, Math.round(2 * BUSY.meanGapUs)), add);
    const add = (): void => {
      // Operations that waited for a process would come after the faults.
      if (load().hasIdleProcess && left-- > 0) load().addOperation();
      if (left > 0) timer = later();
    };
    let timer = later();
    try {
      await play();
    } finally {
      clock.clearTimer(timer);
    }
    return true;
  }

  private restrict(only: LoadRestriction): void {
    const { clock, load } = this.context;
    this.lift();
    this.current = { only, fromUs: clock.nowUs(), lift: load().restrict(only) };
  }
}

import { onlyReads } from '../../core/history/only-reads.js';
import type { Micros } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { ClientLoad, LoadRestriction } from './client-load.js';
import type { ReadProbes } from './read-probes.js';

const POLL_US = 10_000;

interface EpisodeLoadContext {
  readonly clock: Clock;
  readonly load: () => ClientLoad;
  /** Whether the workload bears it that some of its draws are never invoked. */
  readonly maySkip: boolean;
  /** Undefined if the run does not judge whether reads need an update. */
  readonly probes: ReadProbes | undefined;
  /** The longest wait for a read. */
  readonly patienceUs: Micros;
  readonly note: (text: string) => void;
}

/** Leaves only reads, only updates or nothing of the load while an episode plays its faults. */
export class EpisodeLoadFilter {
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
  async during(wanted: LoadRestriction, play: () => Promise<unknown>): Promise<boolean> {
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

  private restrict(only: LoadRestriction): void {
    const { clock, load } = this.context;
    this.lift();
    this.current = { only, fromUs: clock.nowUs(), lift: load().restrict(only) };
  }
}

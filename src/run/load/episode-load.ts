import { onlyReads } from '../../core/history/only-reads.js';
import type { Random } from '../../core/kernel/random.js';
import type { Micros } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { Lasting } from '../catalogue/combined/lasting.js';
import { ADDITIONS, type Addition, isAddition, type LoadAddition } from '../plan/load-additions.js';
import type { ClientLoad, LoadRestriction } from './client-load.js';
import type { ReadProbes } from './read-probes.js';

const POLL_US = 10_000;

/** One workload's added operations leave this share of the clients to the others, even if they hang at a paused node. */
const SPARED_CLIENTS = 1 / 4;

interface EpisodeLoadContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly load: () => ClientLoad;
  /** The names of the run's workloads whose clients keep these open. */
  readonly workloadsWith: (lasting: Lasting) => string[];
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
  async during(wanted: LoadRestriction | LoadAddition, play: () => Promise<unknown>): Promise<boolean> {
    if (isAddition(wanted)) return await this.addDuring(wanted, play);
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

  private async addDuring(wanted: LoadAddition, play: () => Promise<unknown>): Promise<true> {
    const addition: Addition = ADDITIONS[wanted];
    const workloads = addition.of ? this.context.workloadsWith(addition.of) : [];
    if (addition.of && workloads.length === 0)
      this.context.note(`no workload has ${wanted}, so the episode adds operations of any workload`);
    const stops = (workloads.length > 0 ? workloads : [undefined]).map((each) => this.startAdding(addition, each));
    try {
      await play();
    } finally {
      for (const stop of stops) stop();
    }
    return true;
  }

  /** @returns a function that stops it */
  private startAdding({ perSecond, most }: Addition, workload: string | undefined): () => void {
    const { clock, random, load } = this.context;
    const spared = workload === undefined ? 0 : SPARED_CLIENTS;
    let left = most;
    const later = () => clock.setTimer(random.int(1, Math.round(2e6 / perSecond)), add);
    const add = (): void => {
      // Operations that waited for a process would come after the faults.
      if (load().idleShare > spared && left-- > 0) load().addOperation(workload);
      if (left > 0) timer = later();
    };
    let timer = later();
    return () => clock.clearTimer(timer);
  }

  private restrict(only: LoadRestriction): void {
    const { clock, load } = this.context;
    this.lift();
    this.current = { only, fromUs: clock.nowUs(), lift: load().restrict(only) };
  }
}

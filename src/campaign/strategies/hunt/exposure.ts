import type { System } from '../../../core/contracts/system.js';
import type { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { drawNemesis } from './directed-nemesis.js';
import { acceptedBy, tempoOf } from './option-space.js';
import { SECOND_FAULTS } from './second-faults.js';

/** The share of runs that gets each technique. */
const SHARES = { secondFault: 0.25, nodeClients: 0.15, silence: 0.85 } as const;

/**
 * Limits on the runs that get silent traitors. With shorter timeouts or more clients, showing that a cluster stays
 * stuck costs too much.
 */
const SILENT = { leastTempo: 0.4, mostClients: 6 } as const;

/** An interval that outlasts any run, for a nemesis that should play only its last round. */
const NEVER = '600m';

/** Changes the runs of a hunt without traces so that damage inside the nodes reaches the clients. */
export class Exposure {
  /**
   * @param chosen the options of the system that the user gave
   * @param supports whether the system can have a nemesis
   */
  constructor(
    private readonly system: System,
    private readonly chosen: Readonly<Record<string, unknown>>,
    private readonly supports: (nemesis: string) => boolean,
  ) {}

  /** Applies some of the techniques to a fresh run. */
  of(fresh: RunOptions, random: Random): RunOptions {
    let run = fresh;
    if (random.chance(SHARES.secondFault)) run = this.withSecondFault(run, random.fork('second fault'));
    if (this.supports('byzantine')) {
      const isCheap = tempoOf(this.system.options, run.systemOptions) >= SILENT.leastTempo;
      return isCheap && random.chance(SHARES.silence) ? this.withSilence(run) : run;
    }
    return random.chance(SHARES.nodeClients) ? { ...run, nodeClients: 2 } : run;
  }

  /**
   * Adds nemeses that wait for a rare order of messages, or for the given order. They are appended to the list, so with
   * the same seed the run is unchanged until they strike.
   */
  withSecondFault(run: RunOptions, random: Random, order?: string): RunOptions {
    const tempo = tempoOf(this.system.options, run.systemOptions);
    const possible = SECOND_FAULTS.filter((each) => order === undefined || each.every(({ options }) => options.cue));
    // Use a minimal interval, or the order could occur while the nemesis waits between rounds.
    const aim = order !== undefined && { order, interval: '1ms', rounds: '2' };
    const added = random
      .pick(possible)
      .filter(({ name }) => this.supports(name))
      .map((nemesis) => drawNemesis(nemesis, random, { tempo }))
      .map(({ name, options }) => ({ name, options: { ...options, ...aim }, ifPossible: true }));
    return { ...run, nemeses: [...run.nemeses, ...added] };
  }

  /**
   * Makes the traitors fall silent before the final reads. Normally clients outvote an honest node whose state is
   * wrong. With the traitors silent, a read that needs a quorum succeeds only if all honest nodes agree.
   */
  private withSilence(run: RunOptions): RunOptions {
    const isTreason = ({ name }: RunOptions['nemeses'][number]) => name === 'byzantine';
    const nemeses = run.nemeses.some(isTreason)
      ? run.nemeses
      : [...run.nemeses, { name: 'byzantine', options: { interval: NEVER }, ifPossible: true }];
    return {
      ...run,
      concurrency: Math.min(run.concurrency, SILENT.mostClients),
      systemOptions: {
        ...run.systemOptions,
        ...acceptedBy(this.system.options, { reads: 'read-only' }),
        ...this.chosen,
      },
      nemeses: nemeses.map((each) =>
        isTreason(each) ? { ...each, options: { ...each.options, stay: 'true', last: 'silent' } } : each,
      ),
    };
  }
}

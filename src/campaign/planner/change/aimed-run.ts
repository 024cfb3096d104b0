import type { Steps } from '../../../core/contracts/scenario-steps.js';
import type { Workload } from '../../../core/contracts/workload.js';
import { Random } from '../../../core/kernel/random.js';
import { CHANGE_EPISODE_SOURCE, type ChangedFunction } from '../../../results/store/change.js';
import { countEpisodes, type RunOptions } from '../../../results/store/run-record.js';
import type { EpisodeSources } from '../../../results/store/sources.js';
import { type AuditCrash, drawAuditCrash } from '../../drawing/audits.js';
import {
  type Episode,
  EpisodeDrawer,
  nemesesOfEpisodes,
  withEpisodes,
  withFewKeys,
} from '../../drawing/draw-episodes.js';
import { runPreferencesOf } from '../../drawing/fresh-run.js';
import { tableOf } from '../../drawing/scenario-table.js';
import { tallyPlanned } from '../episodes/tally.js';
import { tourOfWorkloads } from '../episodes/workload-tour.js';
import type { Origin, Plan } from '../source.js';
import { type AimContext, type AimedProposal, dueFunctions, proposalsFor, turnsNameOf } from './proposals.js';
import { isRoutine } from './reach.js';
import { servesOtherWorkloads } from './topics.js';
import { withAim } from './whole-run.js';

/** Fewer than other runs have, so that a short hunt soon uses what it has learnt. */
const EPISODES = 4;

/** The cheapest cluster in which a majority can disagree with the rest. */
const USUAL_NODES = 3;

/** The shares of the runs with a cluster of any size, with the tiny limits that bring snapshots, and with any workload. */
const SHARES = { anySize: 0.15, tinyLimits: 0.75, anyWorkload: 0.25 } as const;

/** A function that has not run gets a run of the workloads without keys in one of this many turns. */
const TOUR_EVERY = 4;

/** A change may have thousands of functions. If none of the first has an episode for the run, the others have none either. */
const MOST_ASKED = 12;

interface Given extends Pick<AimContext, 'drawer' | 'reach' | 'reached' | 'remembered'> {
  readonly seed: number;
  /** Leaves out what would repeat a failure. */
  readonly avoiding: (run: RunOptions) => Promise<RunOptions>;
}

/** Plans one run of a server. Each episode is for the changed function whose turn it is, and the first one chooses the cluster. */
export class AimedRun {
  private readonly random: Random;
  private readonly episodes: (Episode & Origin)[] = [];
  private begun: EpisodeDrawer | undefined;

  constructor(
    private readonly given: Given,
    private sources: EpisodeSources,
  ) {
    this.random = new Random(given.seed).fork('change');
  }

  /** Undefined if the cluster can have no episode. */
  async plan(): Promise<Plan | undefined> {
    for (let index = 0; index < EPISODES; index++) {
      const context = await this.context();
      for (const changed of dueFunctions(context).slice(0, MOST_ASKED)) {
        const whole = !this.begun && (await this.wholeRunFor(changed, context));
        if (whole) return whole;
        // Its turn is kept for the next run.
        if (this.begun && this.needsWholeRun(changed, context)) continue;
        if (await this.addFor(changed, context)) break;
      }
    }
    if (!this.begun) return undefined;
    const { run, episodes } = await withEpisodes(this.begun.run, this.episodes, await this.given.drawer.possible());
    return episodes.length > 0 ? { options: run, origins: episodes } : undefined;
  }

  private async context(): Promise<AimContext> {
    const { given, random, begun } = this;
    const cluster = await given.drawer.clusterOf(begun?.run ?? given.drawer.target.plain(0));
    return { ...given, ...cluster, random, tried: (name) => this.sources.tried[name] ?? 0 };
  }

  private needsWholeRun(changed: ChangedFunction, { reach, reached, remembered, tried, drawer }: AimContext): boolean {
    const { workloads, givenOptions } = drawer.target;
    if (givenOptions.workload || givenOptions.nemeses || isRoutine(changed, reach)) return false;
    const turn = tried(turnsNameOf(changed));
    const own = reached.filter(({ functions }) => functions.includes(changed.name));
    if (own.length > 0 && own.every(({ options }) => countEpisodes(options) === 0)) return true;
    const isToured = (each: Workload) => each.onlyTogether && !withFewKeys(drawer.target.plain(0), each);
    if (!workloads.some(isToured)) return false;
    const [earlier] = own.length === 0 ? remembered.episodesReaching([changed.name]) : [];
    if (earlier) return turn % 2 === 0 && workloads.some((each) => each.name === earlier.workload && isToured(each));
    return servesOtherWorkloads(changed)
      ? turn % 2 === 0
      : changed.episodes === 0 && turn % TOUR_EVERY === TOUR_EVERY - 1;
  }

  /** A run of watches, leases or locks. These have no episodes. */
  private async wholeRunFor(changed: ChangedFunction, context: AimContext): Promise<Plan | undefined> {
    if (!this.needsWholeRun(changed, context)) return undefined;
    const { possible, reached, remembered, tried, random } = context;
    const { seed } = this.given;
    const reaching = [
      ...reached.filter(({ functions }) => functions.includes(changed.name)).map(({ options }) => options),
      ...remembered.episodesReaching([changed.name]),
    ].map(({ workload }) => workload);
    const code = `${changed.name} ${changed.file}`.toLowerCase();
    const partOf = (name = ''): string => `${name}, at the change`;
    const [best] = (await tourOfWorkloads({ possible, seed }))
      .flatMap(({ name, run }) => {
        if (!run) return [];
        const promise = reaching.includes(run.workload) ? 8 : code.includes(run.workload) ? 4 : 1;
        return { name, run, score: promise / (1 + tried(partOf(name))) ** 2 };
      })
      .sort((left, right) => right.score - left.score);
    if (!best) return undefined;
    const { name, run } = best;
    const options = tried(partOf(name)) > 0 ? await withAim(run, changed, false, possible, random) : run;
    return { options, origins: [{ source: CHANGE_EPISODE_SOURCE, name, parts: [partOf(name), turnsNameOf(changed)] }] };
  }

  /** Returns false if the run can have none of the function's episodes in full. */
  private async addFor(changed: ChangedFunction, context: AimContext): Promise<boolean> {
    const { possible, random } = context;
    for (const proposal of await proposalsFor(changed, context)) {
      const { name, parts = [], schedule, like } = proposal;
      if (!(await possible.firstOf([schedule]))) continue;
      const drawer = this.begun ?? (await this.beginWith(proposal, changed));
      if (!drawer.suits(schedule) || (this.begun && like?.workload && like.workload !== drawer.run.workload)) continue;
      const faults = drawer.faultsOf(schedule, this.episodes.length);
      const alone = await possible.tolerable({ ...drawer.run, nemeses: nemesesOfEpisodes([{ nemeses: faults }]) });
      if (!alone || (await this.given.avoiding(alone)).nemeses.length < faults.length) continue;
      // What the change has left unsynced shows only in a crash, so each run ends with one.
      const crash: AuditCrash =
        this.episodes.length === EPISODES - 1 ? 'unsynced' : drawAuditCrash(faults, this.sources.startCost, random);
      const origin = { source: CHANGE_EPISODE_SOURCE, name, parts };
      this.episodes.push({ nemeses: await drawer.audited(faults, crash), ...origin });
      this.sources = tallyPlanned(this.sources, [origin]);
      this.begun = drawer;
      return true;
    }
    return false;
  }

  private async beginWith({ schedule, like = {} }: AimedProposal, changed: ChangedFunction): Promise<EpisodeDrawer> {
    const { drawer, seed } = this.given;
    const { target } = drawer;
    const random = this.random.fork('cluster');
    const plain = target.plain(seed);
    const anyNodes = random.chance(SHARES.anySize) ? random.pick(target.sizes()) : USUAL_NODES;
    const { nodes = anyNodes, outrunsLog = random.chance(SHARES.tinyLimits) } = runPreferencesOf(schedule);
    const isLost = changed.episodes === 0 && (this.sources.tried[turnsNameOf(changed)] ?? 0) > 0;
    const keyed = target.workloads.filter((each) => withFewKeys(plain, each));
    const drawn = keyed.length > 0 && (isLost || random.chance(SHARES.anyWorkload)) ? random.pick(keyed) : undefined;
    const workload = target.workloads.find(({ name }) => name === like.workload) ?? drawn ?? target.workloadOf(plain);
    // That run has no episodes yet, and so cannot restrict its load. Its later episodes may pause threads.
    const steps: Steps = schedule.map(({ options: { load: _, ...options }, ...rest }) => ({
      ...rest,
      options,
      nodes,
      outrunsLog,
      mayStick: false,
    }));
    const first = await drawer.firstPossible(seed, {
      table: tableOf([steps]),
      outline: { nodes: target.drawsSizes ? target.nearestSize(nodes) : plain.nodes, workload },
    });
    // The function may need an option that was drawn. What ran with the defaults is worth a try with other options.
    const { systemOptions = plain.systemOptions } = like;
    const keepsOptions = JSON.stringify(systemOptions) !== JSON.stringify(plain.systemOptions);
    const { heal: _, ...run } = { ...first.run, ...(keepsOptions && { systemOptions }) };
    return new EpisodeDrawer({ ...first, run }, await drawer.possible(), { startCost: this.sources.startCost });
  }
}

import type { Steps } from '../../../core/contracts/scenario-steps.js';
import { Random } from '../../../core/kernel/random.js';
import { ridersFor } from '../../../scenarios/storms.js';
import { drawAuditCrash } from '../../drawing/audits.js';
import {
  type Episode,
  EpisodeDrawer,
  episodeCountFor,
  nemesesOfEpisodes,
  withEpisodes,
} from '../../drawing/draw-episodes.js';
import { withoutUnreachableCues } from '../../drawing/fit-nemeses.js';
import { type RunOutline, runPreferencesOf } from '../../drawing/fresh-run.js';
import { tableOf } from '../../drawing/scenario-table.js';
import { nameOfSize, type Tally } from '../memory/tally.js';
import type { Search } from '../search.js';
import type { OfferedSteps, Origin, Plan, Slot, Turn } from '../source.js';
import { takesRiders } from '../sources/shares.js';

/** Builds one run from the offers that it can have, one episode after another. */
export class EpisodeSlots {
  private readonly random: Random;
  private readonly outline: Pick<RunOutline, 'nodes' | 'workload'>;
  private readonly episodes: (Episode & Origin)[] = [];
  /** Undefined before the first episode. */
  private begun: EpisodeDrawer | undefined;

  /**
   * @param tally gets the run's episodes
   * @param avoids whether the run leaves out what would repeat a failure
   */
  constructor(
    private readonly search: Search,
    private readonly turn: Turn,
    private readonly tally: Tally,
    private readonly avoids: boolean,
  ) {
    const { target } = search.drawer;
    // Shards begin with different sizes. The first adds half a run to each, so that it begins with the commonest.
    const offset = (search.record.shard?.index ?? 1) - 1;
    const nodes = leastUsed(target.sizes(), (size) => tally.tried(nameOfSize(size)) + (offset === 0 ? 0.5 : 0), offset);
    // The first of each group stands for all workloads that share a cluster with it.
    const groups = target.workloadGroups.flatMap((group) => group.map(() => group[0]));
    const workload = leastUsed(groups, ({ name }) => tally.tried(`workload ${name}`), offset);
    this.outline = { nodes, workload };
    this.random = new Random(turn.seed).fork('sources');
  }

  get isEmpty(): boolean {
    return this.begun === undefined;
  }

  get isFull(): boolean {
    return this.begun !== undefined && this.episodes.length >= episodeCountFor(this.begun.run);
  }

  async next(): Promise<Slot> {
    const { turn, random, begun, outline, tally } = this;
    const cluster = await this.search.drawer.clusterOf(begun?.run ?? { ...outline, workload: outline.workload.name });
    return { ...cluster, turn, random, tried: tally.tried, triedTonight: tally.triedTonight };
  }

  /** Returns false if the run cannot have the offer. */
  async add({ source, name, parts = [], steps, isDivisible }: OfferedSteps & Origin): Promise<boolean> {
    const { random, episodes, outline } = this;
    // The source's other scenarios may need another cluster, and this one must not use up their time.
    if (parts.length === 0 && episodes.some((each) => each.name === name)) return false;
    const slot = await this.next();
    const own = isDivisible ? await slot.possible.among(steps) : steps;
    if (!(await slot.possible.firstOf([own]))) return false;
    const drawer = this.begun ?? (await this.beginWith(own));
    const suited = isDivisible ? this.suitedAmong(own, drawer) : own;
    if (!drawer.suits(suited)) return false;
    const faults = await this.allowed(drawer, suited, episodes.length);
    if (faults.length === 0 || (!isDivisible && faults.length < suited.length)) return false;
    const riders = takesRiders(source) ? await slot.possible.among(ridersFor(steps, slot.has, random)) : [];
    const riding = await this.allowed(drawer, this.suitedAmong(riders, drawer), -1 - episodes.length, faults);
    const crash = drawAuditCrash(faults, this.search.drawer.target.startCost, random);
    const ofRun = this.begun ? [] : [nameOfSize(drawer.run.nodes), `workload ${outline.workload.name}`];
    const origin = { source, name, parts: [...parts, ...ofRun] };
    episodes.push({ nemeses: await drawer.audited(riding.length > faults.length ? riding : faults, crash), ...origin });
    this.tally.add(origin);
    this.begun = drawer;
    return true;
  }

  /** Undefined if the run has no episode. */
  async plan(): Promise<Plan | undefined> {
    if (!this.begun) return undefined;
    const { run, episodes } = await withEpisodes(this.begun.run, this.episodes, await this.search.drawer.possible());
    return episodes.length > 0 ? { options: run, origins: episodes } : undefined;
  }

  private suitedAmong(steps: Steps, drawer: EpisodeDrawer): Steps {
    const suited = steps.filter((step) => drawer.suits([step]));
    return withoutUnreachableCues(suited, this.search.drawer.target.catalogue);
  }

  /**
   * Draws the steps' faults, and keeps the ones that the system tolerates and the hunt does not avoid.
   *
   * @param index selects the random numbers. An episode's added faults have a negative one, so that they get their own.
   * @param before faults of the same episode, which the result begins with
   */
  private async allowed(
    drawer: EpisodeDrawer,
    steps: Steps,
    index: number,
    before: Episode['nemeses'] = [],
  ): Promise<Episode['nemeses']> {
    if (steps.length === 0) return [];
    const { avoidance } = this.search;
    const nemeses = nemesesOfEpisodes([{ nemeses: [...before, ...drawer.faultsOf(steps, index)] }]);
    const alone = await (await this.search.drawer.possible()).tolerable({ ...drawer.run, nemeses });
    const kept = alone && this.avoids ? await avoidance.of(this.turn, alone) : alone;
    return withoutUnreachableCues(kept?.nemeses ?? [], this.search.drawer.target.catalogue);
  }

  private async beginWith(steps: Steps): Promise<EpisodeDrawer> {
    const { outline } = this;
    const { drawer } = this.search;
    const nodes = runPreferencesOf(steps).nodes ?? outline.nodes;
    // That run has no episodes yet, and so cannot restrict its load.
    const table = tableOf([
      steps.map(({ options: { load: _, ...options }, ...rest }) => ({ ...rest, options, nodes })),
    ]);
    return new EpisodeDrawer(await drawer.firstPossible(this.turn.seed, { table, outline }), await drawer.possible());
  }
}

/** The choice that has had the least of its part. A choice is listed several times for a larger part. */
function leastUsed<Choice>(choices: readonly Choice[], runsOf: (choice: Choice) => number, offset: number): Choice {
  const used = (choice: Choice): number => runsOf(choice) / choices.filter((each) => each === choice).length;
  const inTurn = [...choices.slice(offset % choices.length), ...choices];
  return inTurn.sort((left, right) => used(left) - used(right))[0] as Choice;
}

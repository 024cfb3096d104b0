import { Random } from '../../../core/kernel/random.js';
import { Tally } from '../memory/tally.js';
import type { Search } from '../search.js';
import {
  type Offer,
  type OfferedSteps,
  type Plan,
  planOf,
  type SharedSource,
  type Slot,
  type Turn,
} from '../source.js';
import type { Sources } from '../sources/index.js';
import { EpisodeSlots } from './episode-slots.js';
import { furthestBehindFirst, leastTriedFirst, passedOver } from './order.js';
import { Survey } from './survey.js';

/**
 * Fills the slots of each run. The first turns go to the sources' prefixes, in order. After that, the source that is
 * furthest behind its share plays its least tried scenario.
 */
export class Scheduler {
  private readonly survey: Survey;
  private listed: Promise<Offer[]> | undefined;
  /** Only in real time: how many turns have gone to the prefix or the shares. */
  private planned = 0;
  /** Where a run is one slot: the sources in the order in which they are due, which repeats. */
  private readonly cycle: SharedSource[] = [];

  constructor(
    private readonly search: Search,
    private readonly sources: Sources,
  ) {
    this.survey = new Survey(search, sources.shared);
    if (search.episodes) return;
    const tally = new Tally();
    for (let left = sources.shared.reduce((sum, { share }) => sum + share, 0); left > 0; left--) {
      const [due] = furthestBehindFirst(sources.shared, tally) as [SharedSource];
      tally.add({ source: due.name });
      this.cycle.push(due);
    }
  }

  async plan(turn: Turn): Promise<Plan> {
    const { episodes, overlap, avoidance } = this.search;
    for (const source of this.sources.inOrder) {
      const urgent = await source.next?.(turn);
      if (urgent) return urgent;
    }
    await this.survey.update(turn);
    const prefix = await this.prefix();
    // Runs in real time measure in between, so their numbers say nothing.
    const due = prefix[overlap.ahead === Infinity ? this.planned++ : turn.number - 1];
    let plan = due && (await this.wholeRunOf(due, turn));
    if (!plan) {
      const shared = await (episodes
        ? this.ofEpisodes(turn, episodes.before(turn.number))
        : this.ofOneSlot(turn, Math.max(0, turn.number - 1 - prefix.length)));
      plan = shared ?? (await this.sources.lastResort(turn));
      plan = { ...plan, options: await avoidance.ofWholeRun(turn, plan.options) };
    }
    return episodes ? { ...plan, options: episodes.withTriedFiles(plan.options) } : plan;
  }

  prefix(): Promise<Offer[]> {
    this.listed ??= this.listPrefix();
    return this.listed;
  }

  private async listPrefix(): Promise<Offer[]> {
    const all: Offer[] = [];
    for (const source of this.sources.inOrder) all.push(...((await source.prefix?.(all.length + 1)) ?? []));
    return all;
  }

  /** The first slot chooses the cluster and its options, so a source that suits few runs soon gets one of its own. */
  private async ofEpisodes(turn: Turn, tally: Tally): Promise<Plan | undefined> {
    const { avoidance } = this.search;
    // The user's nemeses may leave only the faults that repeat a failure.
    for (const avoids of [true, false]) {
      const slots = new EpisodeSlots(this.search, turn, tally, avoids);
      const fill = async (offersOf = leastTriedFirst): Promise<Plan | boolean> => {
        const slot = await slots.next();
        for (const source of furthestBehindFirst(slot.random.shuffle(this.sources.shared), tally))
          for (const offer of await offersOf(source, slot)) {
            const own = { source: source.name, ...offer };
            if ('steps' in own && (await slots.add(own))) return true;
            const whole = 'plan' in own && slots.isEmpty && (await this.wholeRunOf(own, turn));
            if (whole && (await avoidance.allows(turn, whole.options))) return whole;
          }
        return false;
      };
      let filled = (await fill(passedOver)) || (await fill());
      while (filled === true && !slots.isFull) filled = await fill();
      const plan = typeof filled === 'object' ? filled : await slots.plan();
      if (plan) return plan;
    }
    return undefined;
  }

  /**
   * Each run counts as the same work, so the turn's number alone says which source is due, and how many turns that has
   * had. Threads and shards therefore agree without talking to each other.
   *
   * @param index how many turns have followed the prefix
   */
  private async ofOneSlot(turn: Turn, index: number): Promise<Plan | undefined> {
    const { cycle } = this;
    const { avoidance, options, remembered } = this.search;
    const source = cycle[index % cycle.length];
    if (!source?.offers) return undefined;
    const inCycle = cycle.slice(0, index % cycle.length).filter((each) => each === source).length;
    const turns = Math.floor(index / cycle.length) * source.share + inCycle;
    // Short hunts with different seeds play different offers.
    const random = new Random(options.seed).fork(source.name);
    const slot: Slot = { ...(await this.survey.slot()), turn, random, tried: (name) => remembered.tried(name) };
    const offers = await leastTriedFirst(source, slot);
    const due = offers[source.playsOnce ? turns : turns % offers.length];
    const plan = due && (await this.wholeRunOf({ source: source.name, ...due }, turn));
    return plan && (await avoidance.allows(turn, plan.options)) ? plan : undefined;
  }

  private async runWith({ steps, isDivisible }: OfferedSteps, { seed }: Turn): Promise<Plan> {
    const { drawer } = this.search;
    return { options: await drawer.drawWith(isDivisible ? await (await drawer.possible()).among(steps) : steps, seed) };
  }

  private async wholeRunOf(offer: Offer, turn: Turn): Promise<Plan | undefined> {
    const { source } = offer;
    const plan = await ('plan' in offer ? offer.plan(turn) : this.runWith(offer, turn));
    return plan && source ? { ...planOf({ ...offer, source }, plan.options), ...plan } : plan;
  }
}

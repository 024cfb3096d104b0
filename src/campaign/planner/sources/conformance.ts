import { hash32 } from '../../../core/kernel/hash.js';
import type { ConformanceCase } from '../../../scenarios/conformance/index.js';
import { CASE_TRIED, passedCaseName } from '../../bugs/remember-night.js';
import { CONFORMANCE } from '../../drawing/scenario-table.js';
import { isOfShard } from '../../loop/campaign.js';
import type { Search } from '../search.js';
import { type FollowUp, type Offer, type Plan, planOf, type Source, type Turn, type TurnRuns } from '../source.js';
import type { Suite } from '../suite.js';

type Cases = readonly ConformanceCase[];

/**
 * No run of a server's cases begins while their work is above all three limits. `forEachCase` is about a CPU second, and
 * lets a small server play the whole suite at once. On others, a few cases wait minutes for their situation, and a short
 * hunt would play little else.
 */
const ALLOWANCE = { least: 300_000, forEachCase: 11_000, ofOtherWork: 0.1 } as const;

/**
 * Plays the conformance suite in the prefix. Each run of cases has a turn of its own, so shards divide the cases as they
 * divide the turns. What those runs leave open follows after them, in the same shard.
 */
export class ConformanceRuns implements Source {
  private readonly batches: readonly Cases[];
  /** The cases of each run in progress, by its options. */
  private readonly playing = new Map<Plan['options'], Cases>();
  /** Undefined until the scheduler has listed the prefix. */
  private firstNumber: number | undefined;
  /** The turn before which the latest follow-up came. */
  private followedAt = 0;

  constructor(
    private readonly search: Search,
    private readonly suite: Suite,
  ) {
    const { remembered, record } = search;
    const hasPassed = ({ name }: ConformanceCase) => remembered.hasPlayedOnThisBuild(passedCaseName(name, record));
    const triesOf = ({ name }: ConformanceCase) => Math.round(remembered.tried(CASE_TRIED + name));
    const due = suite.all().filter((each) => !hasPassed(each));
    this.batches = suite.batchesOf(due.sort((left, right) => triesOf(left) - triesOf(right)));
    for (const { name } of suite.all().filter(hasPassed))
      Object.assign(suite.rowOf(name), { result: 'passed', isEarlier: true });
    this.noteReplaced();
  }

  /** While nobody knows whether the nodes speak Raft, further runs wait for the one that finds out. */
  isReady(): boolean {
    return !this.suite.state.isPresumed || this.playing.size === 0;
  }

  /** Whether the turn is one of the suite's. */
  has(number: number): boolean {
    const { firstNumber = Infinity, batches } = this;
    return number >= firstNumber && number < firstNumber + batches.length;
  }

  /** Whether the cases have had their allowance. Their turns then pass without a run, and the cases follow later. */
  get mustWait(): boolean {
    const { [CONFORMANCE]: own, ...others } = this.search.record.sources?.bySource ?? {};
    const otherWork = Object.values(others).reduce((sum, { work }) => sum + work, 0);
    const { least, forEachCase, ofOtherWork } = ALLOWANCE;
    return own !== undefined && own.work > Math.max(least, forEachCase * own.episodes, ofOtherWork * otherWork);
  }

  async prefix(firstNumber: number): Promise<Offer[]> {
    this.firstNumber = firstNumber;
    return this.batches.map((batch) => ({ plan: ({ seed }) => this.planOf(batch, seed) }));
  }

  /** At most one comes between two turns, so that a bug which ends each run of cases cannot take the whole hunt. */
  async followUp(next: number): Promise<FollowUp | undefined> {
    const { batches, suite, firstNumber = Infinity } = this;
    const { overlap, record, options, state } = this.search;
    if (next < firstNumber + batches.length || this.playing.size > 0 || this.followedAt === next) return undefined;
    if (this.mustWait) return undefined;
    const own = batches
      .filter((_, index) => isOfShard((firstNumber + index - 1) % overlap.shares, record.shard))
      .flat();
    const open = suite.open();
    const due = own.filter((each) => open.includes(each));
    // A case that was not reached is costly, so its second try waits for the others' first.
    const unplayed = due.filter(({ name }) => suite.rowOf(name).result === 'unplayed');
    const [batch = []] = suite.batchesOf(unplayed.length > 0 ? unplayed : due);
    const seed = hash32(batch.map(({ name }) => `${name} ${suite.rowOf(name).tries}`).join(), options.seed);
    const plan = await this.planOf(batch, seed);
    this.followedAt = next;
    return plan && { ...plan, title: `before run ${next}, open cases`, number: state.lastRun + 1 };
  }

  learn(_turn: Turn, { options }: Plan, [run]: TurnRuns): void {
    const batch = this.playing.get(options);
    // A run by lot has results too.
    if (!batch && !run.cases) return;
    this.playing.delete(options);
    this.suite.learn(batch ?? [], run);
    this.noteReplaced();
  }

  /** Undefined if none of the cases is open. */
  private async planOf(cases: Cases, seed: number): Promise<Plan | undefined> {
    const open = this.suite.open();
    const batch = cases.filter((each) => open.includes(each));
    if (batch.length === 0) return undefined;
    const options = await this.suite.runOf(batch, seed);
    this.playing.set(options, batch);
    return { ...planOf({ source: CONFORMANCE }, options), isFixed: true };
  }

  private noteReplaced(): void {
    const { drawer, state, standard } = this.search;
    const isSteered = this.suite.replacesScenarios;
    if (isSteered) standard.forgetThoseNeeding('unsteered');
    // The scheduler lists the scenarios of the night again.
    if (state.night && isSteered !== drawer.target.isSteered) state.night.scenarios = [];
    drawer.target.isSteered = isSteered;
  }
}

/** Draws the steps of such cases by lot. The sizes of cluster take turns. */
export function stepsByLot({ suite, episodes, drawer }: Search): Source | undefined {
  if (!suite) return undefined;
  // The start of a server is costly.
  const scripts = episodes ? 2 : 1;
  return {
    isOrdered: true,
    offers: async () =>
      (suite.hasLot ? suite.lotSizes : [])
        .filter((nodes) => !drawer.target.unstartedSizes.has(nodes))
        .map((nodes) => ({
          parts: [`${nodes} nodes by lot`],
          plan: async ({ seed }) => ({ options: await suite.runByLot(nodes, scripts, seed), isFixed: true }),
        })),
  };
}

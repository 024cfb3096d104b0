import { hash32 } from '../../../core/kernel/hash.js';
import { hasViolation } from '../../../results/store/suite.js';
import type { ConformanceCase } from '../../../scenarios/conformance/index.js';
import { CASE_TRIED, passedCaseName } from '../../bugs/remember-night.js';
import { CONFORMANCE, DECISIVE_STEPS, LOT_SOURCE } from '../../drawing/scenario-table.js';
import { isOfShard } from '../../loop/campaign.js';
import type { Search } from '../search.js';
import { type FollowUp, type Offer, type Plan, planOf, type Source, type Turn, type TurnRuns } from '../source.js';
import type { Suite } from '../suite.js';
import { CaseAllowance } from './case-allowance.js';
import { orderedBatches } from './case-order.js';

type Cases = readonly ConformanceCase[];

/** So many runs between two turns may play what violations have cut off. A bug may end each of them in its first case. */
const MOST_IN_A_ROW = 3;

/**
 * Plays the conformance suite in the prefix. Each run of cases has a turn of its own, so shards divide the cases as they
 * divide the turns. What those runs leave open follows after them, in the same shard. A server's prefix also has
 * one run by lot.
 */
export class ConformanceRuns implements Source {
  /** The cases that have not passed on this build, the least tried first, and then the cheapest. */
  private readonly due: Cases;
  private readonly batches: readonly Cases[];
  private readonly allowance: CaseAllowance;
  /** Whether a turn after the cases is for the lot. */
  private readonly opensWithLot: boolean;
  /** The cases of each run in progress, by its options. */
  private readonly playing = new Map<Plan['options'], Cases>();
  /** Undefined until the scheduler has listed the prefix. */
  private firstNumber: number | undefined;
  /** The turn before which the latest follow-ups came, and their number. */
  private followed = { before: 0, runs: 0 };

  constructor(
    private readonly search: Search,
    private readonly suite: Suite,
  ) {
    const { remembered, record, episodes } = search;
    // A shard without the memory may have played the case again tonight.
    const hasPassed = ({ name }: ConformanceCase) =>
      !hasViolation(suite.rowOf(name)) && remembered.hasPlayedOnThisBuild(passedCaseName(name, record));
    const triesOf = ({ name }: ConformanceCase) => Math.round(remembered.tried(CASE_TRIED + name));
    this.due = suite
      .all()
      .filter((each) => !hasPassed(each))
      .sort((left, right) => triesOf(left) - triesOf(right));
    this.batches = episodes ? orderedBatches(suite, this.due, triesOf) : suite.batchesOf(this.due);
    this.allowance = new CaseAllowance(search);
    this.opensWithLot = episodes !== undefined && suite.lotSizes.length > 0;
    for (const { name } of suite.all().filter(hasPassed))
      Object.assign(suite.rowOf(name), { result: 'passed', isEarlier: true });
    this.noteReplaced();
  }

  /** While nobody knows whether the nodes speak Raft, further runs wait for the one that finds out. */
  isReady(): boolean {
    return !this.suite.state.isPresumed || this.playing.size === 0;
  }

  /** Whether the turn is one of the suite's, and passes without a run. Its cases then follow later. */
  skips(number: number): boolean {
    const { firstNumber = Infinity, batches, suite, allowance } = this;
    const index = number - firstNumber;
    if (!this.search.episodes || index < 0) return false;
    const batch = batches[index];
    if (batch) return !allowance.allowsRun(true) || !suite.open().some((each) => batch.includes(each));
    return index === batches.length && this.opensWithLot && !(allowance.isSmallServer && suite.hasLot);
  }

  /** Whether the plan is its own. Threads and real time decide if such a run is made, so no turn may learn from it. */
  hasPlanned({ options }: Plan): boolean {
    return this.playing.has(options);
  }

  /** How many cases are still to come before a server's standard scenarios. */
  countAhead(): number {
    const { firstNumber = 1, batches, search, allowance } = this;
    if (!search.episodes || !allowance.allowsRun(true)) return 0;
    return batches.slice(Math.max(0, search.state.lastRun + 1 - firstNumber)).flat().length;
  }

  async prefix(firstNumber: number): Promise<Offer[]> {
    this.firstNumber = firstNumber;
    const cases = this.batches.map((batch): Offer => ({ plan: ({ seed }) => this.planOf(batch, seed) }));
    return this.opensWithLot ? [...cases, { plan: ({ seed }) => this.planByLot(seed) }] : cases;
  }

  async followUp(next: number, isInPrefix: boolean): Promise<FollowUp | undefined> {
    const { batches, suite, allowance, followed, firstNumber = Infinity } = this;
    const { overlap, record, options, state, episodes } = this.search;
    if (next < firstNumber + batches.length || this.playing.size > 0) return undefined;
    const own = batches
      .filter((_, index) => isOfShard((firstNumber + index - 1) % overlap.shares, record.shard))
      .flat();
    const open = suite.open();
    const due = this.due.filter((each) => own.includes(each) && open.includes(each));
    // A wrong decision is the best lead that a hunt can have.
    const departed = due.filter(({ name }) => suite.needsFreshCluster(name));
    if (departed.length === 0 && !allowance.allowsRun(isInPrefix)) return undefined;
    // A case that was not reached is costly, so its second try waits for the others' first, and for the standard scenarios.
    const unplayed = due.filter(({ name }) => suite.rowOf(name).result === 'unplayed');
    const first = departed.length > 0 ? departed : unplayed;
    if (first.length === 0 && episodes && isInPrefix) return undefined;
    const inARow = followed.before === next ? followed.runs : 0;
    if (inARow >= (first.length > 0 && episodes && isInPrefix ? MOST_IN_A_ROW : 1)) return undefined;
    const [batch = []] = suite.batchesOf(first.length > 0 ? first : due);
    const seed = hash32(batch.map(({ name }) => `${name} ${suite.rowOf(name).tries}`).join(), options.seed);
    const plan = await this.planOf(batch, seed);
    this.followed = { before: next, runs: inARow + 1 };
    return plan && { ...plan, title: `before run ${next}, open cases`, number: state.lastRun + 1 };
  }

  learn(_turn: Turn, { options, origins }: Plan, [run]: TurnRuns): void {
    const batch = this.playing.get(options);
    // A run by lot has results too.
    if (!batch && (!run.cases || origins?.[0]?.source === DECISIVE_STEPS)) return;
    this.playing.delete(options);
    this.suite.learn(batch ?? [], run);
    this.allowance.learn();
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

  /** One episode in the cheapest cluster. The lot's share may come too late for a short hunt. */
  private async planByLot(seed: number): Promise<Plan> {
    const options = await this.suite.runByLot(this.suite.lotSizes[0] as number, 1, seed);
    this.playing.set(options, []);
    return { ...planOf({ source: LOT_SOURCE }, options), isFixed: true };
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

import type { ClusterTrait } from '../../../core/contracts/scenario.js';
import { countEpisodes } from '../../../results/store/run-record.js';
import { STANDARD_EPISODE_SOURCE } from '../../../results/store/sources.js';
import type { HuntState, StandardScenariosState } from '../../../results/store/strategy-states.js';
import {
  ALL_STANDARD_SCENARIOS,
  EVEN_SPLIT,
  STANDARD_SCENARIOS,
  type StandardScenario,
} from '../../../scenarios/standard.js';
import { pausesThreads } from '../../drawing/audits.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { evenSizeOf } from '../../drawing/even-size.js';
import { isInterrupted, type RunSummary } from '../../runs/run-summary.js';
import type { Plan } from '../source.js';
import type { Remembered } from './remembered.js';

/** The source of a later night's first run. Each night has one, which must not use up the standard scenarios' share. */
export const MEASURING = 'measuring';

/** The standard scenario of a run, or that of each episode. */
type Names = readonly (string | undefined)[];

/** Keeps in a hunt's state which standard scenarios are still to be played. */
export class PlayedScenarios {
  private readonly postponed: string[] = [];
  private surveyed: Promise<StandardScenario[]> | undefined;

  /** @param state undefined for a hunt without standard scenarios */
  constructor(
    private readonly state: StandardScenariosState | undefined,
    private readonly drawer: RunDrawer,
    private isJustResumed: boolean,
    private readonly remembered: Remembered,
  ) {
    // Other turns seldom split an even cluster, so each new build begins with that.
    const isEarlier = (name: string) =>
      name === EVEN_SPLIT.name ? remembered.hasPlayedOnThisBuild(name) : remembered.hasPlayed(name);
    // The campaign lists a forbidden size as not tested, with the reason.
    if (!evenSizeOf(drawer.target)) this.forget([EVEN_SPLIT.name]);
    if (state && !remembered.isEmpty) state.earlier ??= state.unplayed.filter(isEarlier);
    // Other hunts draw such faults often enough.
    if (!drawer.target.givenOptions.episodes) this.forgetThoseNeeding('episodes');
  }

  /** The hunt has something else in place of the standard scenarios that need this trait, and should not seem to lack them. */
  forgetThoseNeeding(trait: ClusterTrait): void {
    this.forget(ALL_STANDARD_SCENARIOS.filter(({ needs }) => needs.includes(trait)).map(({ name }) => name));
  }

  private forget(names: readonly string[]): void {
    const { state } = this;
    if (!state) return;
    state.unplayed = state.unplayed.filter((name) => !names.includes(name));
    state.all &&= state.all.filter((name) => !names.includes(name));
  }

  /** The standard scenarios that the cluster can have. */
  possible(): Promise<StandardScenario[]> {
    this.surveyed ??= this.survey();
    return this.surveyed;
  }

  /** Those that no earlier night has played, the least tried first. A hunt begins with them. */
  opening(): Promise<StandardScenario[]> {
    return this.leastTriedFirst(false);
  }

  /** The others, the least tried first. */
  earlier(): Promise<StandardScenario[]> {
    return this.leastTriedFirst(true);
  }

  ranEarlier(name: string): boolean {
    return this.state?.earlier?.includes(name) ?? false;
  }

  private async leastTriedFirst(ranEarlier: boolean): Promise<StandardScenario[]> {
    return (await this.possible())
      .filter(({ name }) => this.ranEarlier(name) === ranEarlier)
      .sort((left, right) => this.remembered.tried(left.name) - this.remembered.tried(right.name));
  }

  /**
   * The standard scenarios that runs have left out since the last call, as after a violation. In a resumed hunt, the first
   * call gives those that have lost their turn.
   */
  takePostponed(): string[] {
    if (this.isJustResumed) this.postponed.push(...this.leftOver());
    this.isJustResumed = false;
    return this.postponed.splice(0);
  }

  /** Notes that these scenarios have had their turn. Those that are still unplayed get no other. */
  giveUp(names: Names): void {
    const { state } = this;
    if (!state) return;
    const { unplayed, impossible, ineffective: before = [] } = state;
    const ineffective = unplayed.filter((name) => !impossible.includes(name) && [...before, ...names].includes(name));
    if (ineffective.length > 0) state.ineffective = ineffective;
    else delete state.ineffective;
  }

  /** @param wallMs the real time that the hunt has taken so far */
  learn(number: number, { origins = [] }: Plan, run: RunSummary, wallMs: number): void {
    const { options, stoppedBy, counts } = run;
    const isStandard = (source: string) => source === STANDARD_EPISODE_SOURCE || source === MEASURING;
    if (!origins.some(({ source }) => isStandard(source))) return;
    const scenarios = origins.map(({ source, name }) => (isStandard(source) ? name : undefined));
    if (this.state && isInterrupted(run))
      this.state.interrupted = [...(this.state.interrupted ?? []), ...scenarios.flatMap((name) => name ?? [])];
    if (stoppedBy === 'harness') this.giveUp(scenarios);
    if (!this.state || stoppedBy) return;
    if (run.doubt?.reason === 'no-start' && scenarios.includes(EVEN_SPLIT.name))
      this.state.impossible = [...new Set([...this.state.impossible, EVEN_SPLIT.name])];
    const begun = scenarios.slice(0, countEpisodes(options) || 1);
    // A standard scenario may wait in vain, as holds do in a program whose functions Assay cannot see.
    const played = ALL_STANDARD_SCENARIOS.filter(
      ({ name, confirmedBy }) => begun.includes(name) && confirmedBy.some((kind) => counts.faults[kind]?.confirmed),
    );
    const unplayed = this.state.unplayed.filter((name) => !played.some((each) => each.name === name));
    this.state.unplayed = unplayed;
    this.giveUp(begun);
    const isLeftOut = (name: string) => scenarios.includes(name) && !begun.includes(name) && !this.ranEarlier(name);
    this.postponed.push(...unplayed.filter(isLeftOut));
    if (played.length > 0 && unplayed.every((name) => this.state?.impossible.includes(name)))
      this.state.completed ??= { run: number, wallMs };
  }

  /** The unplayed standard scenarios, without those that would wait for functions that Assay cannot see. */
  private leftOver(): string[] {
    const { showsFunctions, givenOptions, traits } = this.drawer.target;
    const { unplayed = [], interrupted = [] } = this.state ?? {};
    // In real time, the prefix begins again.
    if (!givenOptions.episodes) return traits.replayable ? unplayed.filter((name) => interrupted.includes(name)) : [];
    return ALL_STANDARD_SCENARIOS.filter(({ name }) => unplayed.includes(name) && !this.ranEarlier(name))
      .filter(({ variants }) => showsFunctions || !variants.flat().some(pausesThreads))
      .map(({ name }) => name);
  }

  /** Finds the standard scenarios that the cluster can have, and notes the others. */
  private async survey(): Promise<StandardScenario[]> {
    const { state, drawer } = this;
    if (!state) return [];
    const possible = await drawer.possibleScenarios();
    state.impossible = state.unplayed.filter((name) => possible.every((each) => each.name !== name));
    // Reports have them in the order in which they are played.
    const due = possible.map(({ name }) => name).filter((name) => state.all?.includes(name));
    const order = [...due];
    state.all &&= state.all.map((name) => (due.includes(name) && order.shift()) || name);
    return possible;
  }
}

/** The state of a campaign before its first run. */
export function unplayedScenarios(hasTwins = false): StandardScenariosState {
  const all = (hasTwins ? ALL_STANDARD_SCENARIOS : STANDARD_SCENARIOS).map(({ name }) => name);
  return { all, unplayed: [...all], impossible: [] };
}

/** The standard scenarios that no shard has played. */
export function mergeUnplayedScenarios(
  shards: readonly Pick<HuntState, 'classics'>[],
): StandardScenariosState | undefined {
  const states = shards.flatMap(({ classics: scenarios }) => scenarios ?? []);
  const isInAll = (name: string) => states.every(({ unplayed }) => unplayed.includes(name));
  const impossible = [...new Set(states.flatMap((state) => state.impossible))];
  const [completed] = states.flatMap((state) => state.completed ?? []).sort((left, right) => left.run - right.run);
  const interrupted = states.flatMap((state) => state.interrupted ?? []);
  const [first] = states;
  if (!first) return undefined;
  const unplayed = first.unplayed.filter(isInAll);
  const ineffective = unplayed.filter((name) => states.some((state) => state.ineffective?.includes(name)));
  return {
    ...(states.every(({ all }) => all) && { all: first.all }),
    unplayed,
    impossible,
    ...(first.earlier && { earlier: first.earlier }),
    ...(ineffective.length > 0 && { ineffective }),
    ...(interrupted.length > 0 && { interrupted }),
    ...(completed && { completed }),
  };
}

import type { ClusterTrait } from '../../core/contracts/scenario.js';
import { countEpisodes } from '../../results/store/run-record.js';
import type { HuntState, StandardScenariosState } from '../../results/store/strategy-states.js';
import { ALL_STANDARD_SCENARIOS, STANDARD_SCENARIOS, type StandardScenario } from '../../scenarios/standard.js';
import { pausesThreads } from '../drawing/audits.js';
import type { RunDrawer } from '../drawing/draw-run.js';
import { isInterrupted, type RunSummary } from '../runs/run-summary.js';
import type { Remembered } from './episodes/remembered.js';

/** The standard scenario of a run, or that of each episode. */
type Names = readonly (string | undefined)[];

/** Keeps in a hunt's state which standard scenarios are still to be played. */
export class PlayedScenarios {
  /** By the number of a run in progress. */
  private readonly playing = new Map<number, Names>();
  private readonly postponed: string[] = [];
  private surveyed: Promise<StandardScenario[]> | undefined;

  /** @param state undefined for a hunt without standard scenarios */
  constructor(
    private readonly state: StandardScenariosState | undefined,
    private readonly drawer: RunDrawer,
    private isJustResumed: boolean,
    private readonly remembered: Remembered,
  ) {
    if (state && !remembered.isEmpty) state.earlier ??= state.unplayed.filter((name) => remembered.hasPlayed(name));
    // Other hunts draw such faults often enough.
    if (!drawer.target.givenOptions.episodes) this.forgetThoseNeeding('episodes');
  }

  /** The hunt has something else in place of the standard scenarios that need this trait, and should not seem to lack them. */
  forgetThoseNeeding(trait: ClusterTrait): void {
    const { state } = this;
    if (!state) return;
    const replaced = ALL_STANDARD_SCENARIOS.filter(({ needs }) => needs.includes(trait)).map(({ name }) => name);
    state.unplayed = state.unplayed.filter((name) => !replaced.includes(name));
    state.all &&= state.all.filter((name) => !replaced.includes(name));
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
   * The standard scenarios of the episodes that runs have left out since the last call, as after a violation. In a resumed
   * hunt, the first call gives all that are still to be played.
   */
  takePostponed(): string[] {
    if (this.isJustResumed) this.postponed.push(...this.leftOver());
    this.isJustResumed = false;
    return this.postponed.splice(0);
  }

  expect(number: number, names: Names): void {
    this.playing.set(number, names);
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
  learn(number: number, run: RunSummary, wallMs: number): void {
    const { options, stoppedBy, counts } = run;
    const scenarios = this.playing.get(number) ?? [];
    this.playing.delete(number);
    if (this.state && scenarios.length > 0 && isInterrupted(run))
      this.state.interrupted = [...(this.state.interrupted ?? []), ...scenarios.flatMap((name) => name ?? [])];
    if (stoppedBy === 'harness') this.giveUp(scenarios);
    if (!this.state || stoppedBy) return;
    const begun = scenarios.slice(0, countEpisodes(options) || 1);
    // A standard scenario may wait in vain, as holds do in a program whose functions Assay cannot see.
    const played = ALL_STANDARD_SCENARIOS.filter(
      ({ name, confirmedBy }) => begun.includes(name) && confirmedBy.some((kind) => counts.faults[kind]?.confirmed),
    );
    const unplayed = this.state.unplayed.filter((name) => !played.some((each) => each.name === name));
    this.state.unplayed = unplayed;
    this.giveUp(begun);
    for (const name of unplayed) if (scenarios.includes(name) && !begun.includes(name)) this.postponed.push(name);
    if (played.length > 0 && unplayed.every((name) => this.state?.impossible.includes(name)))
      this.state.completed ??= { run: number, wallMs };
  }

  /** The unplayed standard scenarios, without those that would wait for functions that Assay cannot see. */
  private leftOver(): string[] {
    const { showsFunctions } = this.drawer.target;
    return ALL_STANDARD_SCENARIOS.filter(({ name }) => this.state?.unplayed.includes(name) && !this.ranEarlier(name))
      .filter(({ variants }) => showsFunctions || !variants.flat().some(pausesThreads))
      .map(({ name }) => name);
  }

  /** Finds the standard scenarios that the cluster can have, and notes the others. */
  private async survey(): Promise<StandardScenario[]> {
    const { state, drawer } = this;
    if (!state) return [];
    const possible = await drawer.possibleScenarios();
    state.impossible = state.unplayed.filter((name) => possible.every((each) => each.name !== name));
    // Reports and the forecast have them in the order in which they are played.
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

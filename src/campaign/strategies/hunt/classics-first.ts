import { episodesIn, type RunOptions } from '../../../results/store/run-record.js';
import type { ClassicsState } from '../../../results/store/strategy-states.js';
import { ALL_CLASSICS, type Classic } from '../../drawing/classics.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import type { Drawn } from '../../drawing/fresh-run.js';
import type { RunSummary } from '../../run-summary.js';
import type { HuntedCluster } from './clusters/hunted-cluster.js';

/** Gives the first runs of a hunt the classics, and keeps in its state which are still to be played. */
export class ClassicsFirst {
  /** By the number of a run in progress: its classic, or that of each episode. */
  private readonly playing = new Map<number, NonNullable<Drawn['classics']>>();
  /** The classics of episodes that a run has left out, as after a violation. The next drawn run plays them first. */
  private readonly postponed = new Set<string | undefined>();
  private possible: Promise<Classic[]> | undefined;

  /** @param state undefined for a hunt without classics */
  constructor(
    private readonly state: ClassicsState | undefined,
    private readonly drawer: RunDrawer,
    private readonly cluster: HuntedCluster,
  ) {}

  /**
   * Undefined if the run with this number is left to chance.
   *
   * @param avoiding leaves out what would repeat a failure. The run's classics then count as not played.
   */
  async draw(
    number: number,
    seed: number,
    avoiding: (run: RunOptions) => Promise<RunOptions>,
  ): Promise<RunOptions | undefined> {
    if (!this.state) return undefined;
    this.possible ??= this.survey();
    const possible = await this.possible;
    const planned = this.dueIn(number, possible);
    const isOwed = ({ name }: Classic) => this.postponed.has(name) && planned.every((each) => each.name !== name);
    const due = [...possible.filter(isOwed), ...planned];
    this.postponed.clear();
    if (due.length === 0) return undefined;
    const { run, classics = [] } = await this.drawer.drawClassics(due, seed);
    const left = await avoiding(run);
    if (left !== run && episodesIn(left) === 0) return undefined;
    this.playing.set(number, left === run ? classics : []);
    return left;
  }

  /** Names the classics of a run that the cluster has made itself. */
  async expect(number: number, classics: NonNullable<Drawn['classics']>): Promise<void> {
    this.playing.set(number, classics);
    this.possible ??= this.survey();
    await this.possible;
  }

  isPlayedIn(number: number): boolean {
    return this.playing.has(number);
  }

  /** @param wallMs the real time that the hunt has taken so far */
  learn(number: number, { options, stoppedBy, counts }: RunSummary, wallMs: number): void {
    const classics = this.playing.get(number) ?? [];
    this.playing.delete(number);
    if (!this.state || stoppedBy) return;
    const begun = classics.slice(0, episodesIn(options) || 1);
    // A classic may wait in vain, as holds do in a program whose functions Assay cannot see.
    const played = ALL_CLASSICS.filter(
      ({ name, kinds }) => begun.includes(name) && kinds.some((kind) => counts.faults[kind]?.confirmed),
    );
    const unplayed = this.state.unplayed.filter((name) => !played.some((each) => each.name === name));
    this.state.unplayed = unplayed;
    for (const name of unplayed) if (classics.includes(name) && !begun.includes(name)) this.postponed.add(name);
    if (played.length > 0 && unplayed.every((name) => this.state?.impossible.includes(name)))
      this.state.completed ??= { run: number, wallMs };
  }

  private dueIn(number: number, possible: Classic[]): readonly Classic[] {
    const { classicsOf, horizon } = this.cluster;
    if (classicsOf) return classicsOf(number, possible);
    // Runs in real time measure in between, so their numbers say nothing.
    if (horizon.ahead !== Infinity) return possible.slice(number - 1, number);
    const next = possible.findIndex(({ name }) => this.state?.unplayed.includes(name));
    return next < 0 ? [] : possible.splice(next, 1);
  }

  /** Finds the classics that the cluster can have, and notes the others. */
  private async survey(): Promise<Classic[]> {
    const { state, drawer } = this;
    const possible = await drawer.possibleClassics();
    if (!state) return possible;
    // Other hunts draw such faults often enough, and should not seem to lack them.
    const ofEpisodes = ALL_CLASSICS.filter(({ needs }) => needs.includes('episodes')).map(({ name }) => name);
    if (!drawer.target.quarry.episodes) state.unplayed = state.unplayed.filter((name) => !ofEpisodes.includes(name));
    state.impossible = state.unplayed.filter((name) => possible.every((each) => each.name !== name));
    return possible;
  }
}

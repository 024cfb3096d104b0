import { CUT_OFF_LEADER, KILL_OF_ALL, PAUSED_LEADER, POWER_OF_ALL, TWINNED_LEADER } from '../../../drawing/classics.js';
import type { InEpisodes } from '../../../drawing/draw-episodes.js';
import type { RunDrawer } from '../../../drawing/draw-run.js';
import { briefly } from '../../../drawing/schedules/notation.js';
import type { PlayedClassics } from '../played-classics.js';
import { firstRun } from './first-run.js';
import { twinRun } from './twin-runs.js';

/** The run that measures the pace, the one with the classics that need the pace, or one of the runs with twins. */
type Step = 'first' | 'classics' | number;

const USUAL: readonly Step[] = ['first', 'classics'];

/** A costly server may get only a few runs. Twins need no measured pace, so they come first. */
const WITH_TWINS: readonly Step[] = [0, 'first', 1, 'classics', 2, 3];

const NEED_NO_PACE = [TWINNED_LEADER, CUT_OFF_LEADER, POWER_OF_ALL, KILL_OF_ALL, PAUSED_LEADER].map(({ name }) => name);

/** The first runs of a server, which play each classic once and briefly. */
export class Opening {
  private readonly steps: readonly Step[];
  /** The number of the run that measures the pace, and of the one after which each classic has had its turn. */
  readonly measuring: number;
  readonly last: number;

  constructor(
    private readonly drawer: RunDrawer,
    hasTwins: boolean,
  ) {
    this.steps = hasTwins ? WITH_TWINS : USUAL;
    this.measuring = this.steps.indexOf('first') + 1;
    this.last = this.steps.indexOf('classics') + 1;
  }

  /** Undefined after the opening, unless one of its runs has left classics out. */
  async draw(
    number: number,
    seed: number,
    classics: PlayedClassics,
    startCost: number | undefined,
  ): Promise<InEpisodes | undefined> {
    const possible = await this.drawer.possible();
    const step = this.steps[number - 1];
    const all = await classics.possible();
    if (step === 'first') return firstRun(possible, seed);
    if (typeof step === 'number') return twinRun(possible, step, seed);
    const postponed = classics.takePostponed();
    const due = all
      .filter(({ name }) => postponed.includes(name) || (step === 'classics' && !NEED_NO_PACE.includes(name)))
      .map((classic) => ({ ...classic, schedules: classic.schedules.map(briefly) }));
    return due.length > 0 ? this.drawer.drawClassics(due, seed, startCost) : undefined;
  }
}

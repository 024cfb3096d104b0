import type { RunWithEpisodes } from '../../drawing/draw-episodes.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { withFewRounds } from '../../drawing/schedules/notation.js';
import {
  CUT_OFF_LEADER,
  KILL_OF_ALL,
  PAUSED_LEADER,
  POWER_LOSS_OF_ALL,
  TWINNED_LEADER,
} from '../../drawing/standard-scenarios.js';
import type { PlayedScenarios } from '../played-scenarios.js';
import { firstRun } from './first-run.js';
import { twinRun } from './twin-runs.js';

/** The run that measures the pace, the one with the standard scenarios that need the pace, or one of the runs with twins. */
type Step = 'first' | 'scenarios' | number;

const USUAL: readonly Step[] = ['first', 'scenarios'];

/** A costly server may get only a few runs. Twins need no measured pace, so they come first. */
const WITH_TWINS: readonly Step[] = [0, 'first', 1, 'scenarios', 2, 3];

/** The names of the standard scenarios that the first run plays. */
export const IN_FIRST_RUN = [CUT_OFF_LEADER, POWER_LOSS_OF_ALL, KILL_OF_ALL, PAUSED_LEADER].map(({ name }) => name);

const NEED_NO_PACE = [TWINNED_LEADER.name, ...IN_FIRST_RUN];

/** A run, and the standard scenarios whose only turn it is. It may lack some of them, if the system refuses their faults. */
export interface OpeningRun extends RunWithEpisodes {
  readonly due: readonly string[];
}

/** The first runs of a server, which play each standard scenario once and briefly. */
export class OpeningRuns {
  private readonly steps: readonly Step[];
  /** The number of the run that measures the pace, and of the one after which each standard scenario has had its turn. */
  readonly measuring: number;
  readonly last: number;

  constructor(
    private readonly drawer: RunDrawer,
    hasTwins: boolean,
  ) {
    this.steps = hasTwins ? WITH_TWINS : USUAL;
    this.measuring = this.steps.indexOf('first') + 1;
    this.last = this.steps.indexOf('scenarios') + 1;
  }

  /** Undefined after the opening, unless one of its runs has left standard scenarios out. */
  async draw(
    number: number,
    seed: number,
    scenarios: PlayedScenarios,
    startCost: number | undefined,
  ): Promise<OpeningRun | undefined> {
    const possible = await this.drawer.possible();
    const step = this.steps[number - 1];
    const all = await scenarios.possible();
    if (step === 'first') return { ...(await firstRun(possible, seed)), due: IN_FIRST_RUN };
    if (typeof step === 'number') {
      const twins = await twinRun(possible, step, seed);
      return twins && { ...twins, due: step === 0 ? [TWINNED_LEADER.name] : [] };
    }
    const postponed = scenarios.takePostponed();
    const due = all
      .filter(({ name }) => postponed.includes(name) || (step === 'scenarios' && !NEED_NO_PACE.includes(name)))
      .map((scenario) => ({ ...scenario, schedules: scenario.schedules.map(withFewRounds) }));
    if (due.length === 0) return undefined;
    return { ...(await this.drawer.drawScenarios(due, seed, startCost)), due: due.map(({ name }) => name) };
  }
}

import type { RunCounts } from '../../checkers/evidence/run-counts.js';
import { LEADER_WORDS, wordsOf } from '../../core/contracts/node-words.js';
import type { Phase } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { hasScriptedScenarios } from '../../results/store/run-record.js';
import type { RunPlan } from '../plan/plan-run.js';

/** State of a run, reported a few times a second. */
export interface Progress {
  readonly phase: Phase | 'starting' | 'checking' | 'reporting';
  /** Detail of a long step, such as "building the image". */
  readonly text?: string;
  /** Time since the load began, on the cluster's clock: virtual in the simulator. 0 before that. */
  readonly elapsedUs: Micros;
  /** Planned length of the load phase. It grows while clients wait for a twin. */
  readonly totalUs: Micros;
  /**
   * For a run with scripted scenarios or episodes: how many steps or episodes have begun. The load of such a run lasts
   * until all steps are done.
   */
  readonly steps?: { readonly begun: number; readonly of: number };
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Descriptions of the faults in force. */
  readonly faults: readonly string[];
  /** The nemeses that have faults to inject. The backend or the system may have none for a default one. */
  readonly nemeses?: readonly string[];
  /** The current leader, and the system's word for that role: `leader`, `primary`. */
  readonly leader?: { readonly word: string; readonly node: NodeId };
}

/** What the reporter reads of a started cluster. */
interface Testbed {
  readonly injector: { inForce(): string[] };
  leader(): NodeId | undefined;
  elapsedUs(): Micros;
}

const INTERVAL_MS = 200;

/** Reports the progress of a run whenever its phase or activity changes, and periodically in between. */
export class ProgressReporter {
  /** Set once the cluster has started. */
  testbed: Testbed | undefined;
  steps: Progress['steps'];
  private step: Pick<Progress, 'phase' | 'text'> = { phase: 'starting' };
  private reportedMs = 0;

  constructor(
    private readonly plan: RunPlan,
    private readonly counts: RunCounts,
    private readonly waitedUs: () => Micros,
    private readonly onProgress: (progress: Progress) => void,
  ) {}

  /** Reports until the timer is cleared. */
  keepReporting(): NodeJS.Timeout {
    return setInterval(() => this.report(), INTERVAL_MS);
  }

  /** Reports if a report is due. A simulation calls this, because it blocks the timer. */
  reportIfDue(): void {
    if (performance.now() - this.reportedMs >= INTERVAL_MS) this.report();
  }

  enter(phase: Progress['phase']): void {
    this.step = { phase };
    this.report();
  }

  say(text: string): void {
    this.step = { ...this.step, text };
    this.report();
  }

  private report(): void {
    this.reportedMs = performance.now();
    const { options, system, systemOptions } = this.plan;
    const { ok, fail, info } = this.counts;
    const leader = this.testbed?.leader();
    const elapsedUs = this.testbed?.elapsedUs() ?? 0;
    const steps = hasScriptedScenarios(options) ? this.steps : undefined;
    const limitUs = usFromMs(options.timeLimitMs) + this.waitedUs();
    this.onProgress({
      ...this.step,
      elapsedUs,
      totalUs: Math.max(limitUs, hasScriptedScenarios(options) ? elapsedUs : 0),
      ...(steps && { steps }),
      ok,
      fail,
      info,
      nemeses: this.plan.nemeses.map(({ nemesis }) => nemesis.name),
      faults: this.testbed?.injector.inForce() ?? [],
      ...(leader !== undefined && {
        leader: { word: (wordsOf(system, systemOptions) ?? LEADER_WORDS).leader, node: leader },
      }),
    });
  }
}

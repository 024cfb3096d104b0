import type { Checker } from '../../core/contracts/checker.js';
import type { MemberChanges } from '../../core/contracts/member-changes.js';
import { areGuests } from '../../core/contracts/node-traits.js';
import type { RunEvent } from '../../core/history/events.js';
import { Random } from '../../core/kernel/random.js';
import type { RunPlan } from '../plan/plan-run.js';
import { createWorkloadAndCheckers } from './run-checkers.js';

/**
 * The number of events at the first interim check, and the factor by which it grows for each further one. Simulated
 * built-in nodes cost no more than the checkers, so for them interim checks pay off only in a long run.
 */
const LOOKS = { ofCostlyNodes: 128, ofCheapNodes: 50_000, growth: 2 } as const;

/**
 * Time budget of each checker in one interim check. It is short because, in a real-time run, the clients wait
 * meanwhile.
 */
const LOOK_MS = 50;

/** Beyond this many events, the run is no longer kept in memory for interim checks. */
const MOST_HELD = 200_000;

interface WatchContext {
  readonly plan: RunPlan;
  readonly checkers: readonly Checker[];
  /** Whether it judges only in {@link ViolationWatch.onSilence}. */
  readonly awaitsSilence: boolean;
  /** Without them, a node that has returned with an empty disk would seem to have lost its log. */
  readonly memberChanges: () => MemberChanges | undefined;
  readonly onViolation: () => void;
}

/**
 * Detects a safety violation while the run is in progress. Checkers with `hasViolation` are asked after each event. For
 * the others there are interim checks: whenever the run's length has doubled, fresh instances judge all events so far.
 * The verdict still comes from the run's own checkers.
 */
export class ViolationWatch {
  private readonly prompt: readonly Checker[];
  private readonly holdsTrace: boolean;
  private held: RunEvent[] | undefined = [];
  private events = 0;
  private dueEvents: number;
  private hasJudgedSilence = false;

  constructor(private readonly context: WatchContext) {
    const { plan, checkers } = context;
    this.prompt = checkers.filter((checker) => checker.class === 'safety' && checker.hasViolation);
    this.holdsTrace = checkers.some((checker) => checker.reads === 'trace' && needsLook(checker));
    const areCheap = plan.traits.virtualTime && !areGuests(plan.system, plan.traits);
    this.dueEvents = areCheap ? LOOKS.ofCheapNodes : LOOKS.ofCostlyNodes;
  }

  /** Call it after the run's checkers have seen the event. */
  observe(event: RunEvent): void {
    this.events++;
    if (event.kind !== 'trace' || this.holdsTrace) this.held?.push(event);
    if (this.held && this.held.length > MOST_HELD) this.held = undefined;
    if (event.kind === 'ok') this.hasJudgedSilence = false;
    // Do not stop at a trace event: a node's step has several events, and every trace checker must see all of them.
    if (event.kind === 'trace' || this.context.awaitsSilence) return;
    const isDue = this.events >= this.dueEvents;
    if (isDue) this.dueEvents = LOOKS.growth * this.events;
    this.judge(isDue);
  }

  /** Call it while the cluster serves nobody. Each such time gets one interim check. */
  onSilence(): void {
    this.judge(!this.hasJudgedSilence);
    this.hasJudgedSilence = true;
  }

  /** Makes an interim check without the checkers of these names. It calls back at once, unless a checker is asynchronous. */
  findViolation(ignored: readonly string[], onViolation: () => void): void {
    this.judge(true, ignored, onViolation);
  }

  private judge(looks: boolean, ignored: readonly string[] = [], onViolation = this.context.onViolation): void {
    for (const checker of this.prompt) if (checker.hasViolation?.() && !ignored.includes(checker.name)) onViolation();
    // Ignore errors here: if a plugin throws, the run's own checkers report it.
    if (looks && this.held) this.look(this.held, ignored, onViolation).catch(() => {});
  }

  private async look(events: readonly RunEvent[], ignored: readonly string[], onViolation: () => void): Promise<void> {
    const { plan, memberChanges } = this.context;
    const { checkers } = createWorkloadAndCheckers(plan, new Random(plan.options.seed), undefined, memberChanges);
    const fresh = checkers.filter((checker) => needsLook(checker) && !ignored.includes(checker.name));
    for (const checker of fresh) {
      for (const event of events) {
        if ((event.kind === 'trace') === (checker.reads === 'trace')) checker.observe(event);
        else if (event.kind === 'fault') checker.afterFault(event);
      }
    }
    const answers = fresh.map((checker) => checker.concludesInvalid(LOOK_MS));
    if (answers.includes(true) || (await Promise.all(answers)).includes(true)) onViolation();
  }
}

function needsLook(checker: Checker): boolean {
  return checker.class === 'safety' && checker.hasViolation === undefined;
}

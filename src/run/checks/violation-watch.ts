import type { Checker } from '../../core/contracts/checker.js';
import type { MemberChanges } from '../../core/contracts/member-changes.js';
import { areGuests } from '../../core/contracts/node-traits.js';
import { isOperation, type RunEvent } from '../../core/history/events.js';
import { Random } from '../../core/kernel/random.js';
import type { RunPlan } from '../plan/plan-run.js';
import { IsolatedChecker } from './isolated-checker.js';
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
  /** The run's own. They begin with those of {@link createWorkloadAndCheckers}, in that order. */
  readonly checkers: readonly Checker[];
  /** Whether it judges only in {@link ViolationWatch.onSilence}. */
  readonly awaitsSilence: boolean;
  /** Without them, a node that has returned with an empty disk would seem to have lost its log. */
  readonly memberChanges: () => MemberChanges | undefined;
  readonly onViolation: () => void;
}

/**
 * Detects a safety violation while the run is in progress. Checkers with `hasViolation` are asked after each event. For
 * the others there are interim checks, after each episode and whenever the run's length has doubled. These judge only what is
 * new, as far as a checker's `interimCheck` allows. The verdict still comes from the run's own checkers, which see all events.
 */
export class ViolationWatch {
  private readonly prompt: readonly Checker[];
  private readonly holdsTrace: boolean;
  private held: RunEvent[] | undefined = [];
  /** By the index of a checker: how many of the held events it has found valid. */
  private readonly validEvents = new Map<number, number>();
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
    const { length } = events;
    const answers = checkers.map((fresh, index) =>
      needsLook(fresh) && !ignored.includes(fresh.name)
        ? this.upToDate(fresh, index, events).interimVerdict(LOOK_MS)
        : undefined,
    );
    const verdicts = answers.includes('invalid') ? answers : await Promise.all(answers);
    for (const [index, verdict] of verdicts.entries()) if (verdict === 'valid') this.validEvents.set(index, length);
    if (verdicts.includes('invalid')) onViolation();
  }

  /** An instance of the checker that has seen all that it needs to judge the new events. */
  private upToDate(fresh: IsolatedChecker, index: number, events: readonly RunEvent[]): IsolatedChecker {
    const own = this.context.checkers[index];
    if (fresh.interimCheck === 'same-instance' && own instanceof IsolatedChecker) return own;
    const needed =
      fresh.interimCheck === 'changed-keys' ? ofKeysUsedFrom(this.validEvents.get(index) ?? 0, events) : events;
    for (const event of needed) {
      if ((event.kind === 'trace') === (fresh.reads === 'trace')) fresh.observe(event);
      else if (event.kind === 'fault') fresh.afterFault(event);
    }
    return fresh;
  }
}

/** All operations, the earlier ones too, of the keys that have one from this index on. */
function ofKeysUsedFrom(index: number, events: readonly RunEvent[]): RunEvent[] {
  const keys = new Set(events.slice(index).flatMap((event) => (isOperation(event) ? [event.key ?? ''] : [])));
  return events.filter((event) => isOperation(event) && keys.has(event.key ?? ''));
}

function needsLook(checker: Checker): boolean {
  return checker.class === 'safety' && checker.hasViolation === undefined;
}

import type { QuiescenceEvent } from '../../../core/history/liveness-events.js';
import type { ConvergenceGoal, PendingRequest, UnmetGoal } from './pending.js';

/** Works through the goals of the last phase in order, and reports what is still pending. */
export class Convergence {
  private goalIndex = 0;
  /** The goals that timed out. The first one that is more than a warning ends the phase. */
  readonly lacks: UnmetGoal[] = [];

  constructor(private readonly goals: readonly ConvergenceGoal[]) {
    this.advance();
  }

  observe(event: QuiescenceEvent): void {
    this.goals[this.goalIndex]?.observe(event);
    this.advance();
  }

  /** Undefined once the cluster has converged, or has failed to. */
  pending(): PendingRequest | undefined {
    return this.goals[this.goalIndex]?.pending();
  }

  get failure(): UnmetGoal | undefined {
    return this.lacks.find(({ weight }) => weight !== 'warning');
  }

  private advance(): void {
    for (let goal = this.goals[this.goalIndex]; goal && !goal.pending(); goal = this.goals[this.goalIndex]) {
      const lack = goal.lack();
      if (lack) this.lacks.push(lack);
      this.goalIndex = this.failure ? this.goals.length : this.goalIndex + 1;
    }
  }
}

/** What a campaign reaches on its way: a hunt's verdict, all standard scenarios, or the last of its runs. */
export type GoalName = 'verdict' | 'scenarios' | 'runs';

export interface EstimatedGoal {
  readonly name: GoalName;
  /** The time from the start of the command until the goal is reached, at the pace so far. */
  readonly neededMs: number;
  readonly isReached: boolean;
  /** Whether `neededMs` leaves out a kind of run whose pace is not known yet. */
  readonly isPartial: boolean;
}

/** What a campaign says of its length. */
export interface DurationEstimate {
  /** Without the goal `runs`, only the budget or the user ends the campaign. */
  readonly goals: readonly EstimatedGoal[];
  /** Infinite without a budget. */
  readonly budgetMs: number;
}

/** The times of the progress line. */
export interface TimeLeft {
  readonly spentMs: number;
  readonly leftMs: number;
}

import type { Counterexample } from './counterexample.js';

/** The result of a search through the states of a specification. */
export interface Findings {
  /**
   * `valid` if the search was completed and no state or step violates an invariant. `unknown` if the search ended
   * early, or never left the initial state.
   */
  readonly verdict: 'valid' | 'invalid' | 'unknown';
  /** Set if no step leaves the initial state. */
  readonly isStuck?: true;
  readonly distinct: number;
  /** Number of steps, plus 1 for the initial state, as TLC counts them. */
  readonly generated: number;
  /**
   * Number of states on the longest path that was taken. In a complete exploration, this is the length of the longest
   * of all shortest paths from the initial state, which TLC calls the diameter.
   */
  readonly depth: number;
  readonly coverage: readonly ActionCoverage[];
  readonly violation?: Counterexample;
}

/** @param isComplete whether no limit ended the search */
export function verdictOfSearch(
  isViolated: boolean,
  isComplete: boolean,
  distinct: number,
): Pick<Findings, 'verdict' | 'isStuck'> {
  if (isViolated) return { verdict: 'invalid' };
  if (isComplete && distinct <= 1) return { verdict: 'unknown', isStuck: true };
  return { verdict: isComplete ? 'valid' : 'unknown' };
}

export interface ActionCoverage {
  readonly name: string;
  /** How many steps this action took, and how many of them led to a new state. */
  readonly generated: number;
  readonly distinct: number;
}

/** Counts the steps of a search, by action or handler. */
export class Coverage {
  private readonly generated: Float64Array;
  private readonly distinct: Float64Array;

  constructor(private readonly rules: readonly string[]) {
    this.generated = new Float64Array(rules.length);
    this.distinct = new Float64Array(rules.length);
  }

  step(rule: number): void {
    (this.generated[rule] as number)++;
  }

  newState(rule: number): void {
    (this.distinct[rule] as number)++;
  }

  byAction(): ActionCoverage[] {
    return this.rules.map((name, rule) => ({
      name,
      generated: this.generated[rule] as number,
      distinct: this.distinct[rule] as number,
    }));
  }
}

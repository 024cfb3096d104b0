import type { Anomaly } from '../core/contracts/checker.js';
import type { TraceEvent } from '../core/history/trace.js';

/** How many violations of one rule are described. Of further ones, only the first at each other place is. */
const DESCRIBED = 2;

/** The violations that a checker found: a count for each rule, and descriptions of its first few violations. */
export class ViolationCollector<Rule extends string = string> {
  /** The trace event that is being checked. An anomaly at the same time gets this event's name as its `place`. */
  step: TraceEvent | undefined;
  private readonly described: Anomaly[] = [];
  private readonly counts = new Map<Rule, number>();
  /** Each rule with the places at which it was broken. */
  private readonly places = new Set<string>();

  /**
   * @param worstFirst the order in which rules and anomalies are listed; default: the order of each rule's first
   *   violation
   */
  constructor(private readonly worstFirst?: readonly Rule[]) {}

  /** @param describe returns the anomaly, with the rule as its kind; called only for the first violations of a rule */
  add(rule: Rule, describe: () => Anomaly): void {
    const count = (this.counts.get(rule) ?? 0) + 1;
    this.counts.set(rule, count);
    const { step, places } = this;
    const isNew = places.size < places.add(`${rule} ${step && placeOf(step)}`).size;
    if (count > DESCRIBED && !isNew) return;
    const anomaly = describe();
    if (count > DESCRIBED && step?.timeUs !== anomaly.fromUs) return;
    this.described.push(step && step.timeUs === anomaly.fromUs ? { ...anomaly, place: placeOf(step) } : anomaly);
  }

  get total(): number {
    let total = 0;
    for (const count of this.counts.values()) total += count;
    return total;
  }

  /** Names of the violated rules. */
  rules(): Rule[] {
    return this.worstFirst?.filter((rule) => this.counts.has(rule)) ?? [...this.counts.keys()];
  }

  anomalies(): Anomaly[] {
    const { described, worstFirst } = this;
    if (worstFirst === undefined) return described;
    const rank = ({ kind }: Anomaly) => worstFirst.indexOf(kind as Rule);
    return described.toSorted((left, right) => rank(left) - rank(right));
  }

  /** Number of violations by rule, for a checker's facts. */
  byRule(): Record<string, number> {
    return Object.fromEntries(this.counts);
  }
}

function placeOf(step: TraceEvent): string {
  const type = 'message' in step ? (step.message as { readonly type?: unknown } | null)?.type : undefined;
  return typeof type === 'string' ? `${step.name} ${type}` : step.name;
}

/**
 * The sentence that says what the specification allows instead of a refused step. `allowed` is an infinitive ("to stay
 * leader") or a noun phrase ("only views after 3"). The node is the subject, so "it" in `allowed` means the node.
 */
export function describeAllowed(node: string, allowed: string): string {
  const verb = /^(not )?to /.test(allowed) ? 'expected' : 'allowed';
  return `According to the specification, ${node} was ${verb} ${allowed}.`;
}

import type { MarkedFinding } from '../../../core/contracts/checker.js';
import type { PartialTraceEvent } from '../../../core/history/raft/schema.js';
import { count } from '../../../core/kernel/count.js';
import { showTime } from '../../../core/kernel/units.js';
import { describeAllowed, ViolationCollector } from '../../violations.js';
import type { PartialNode } from './node.js';
import type { TraceContents } from './observed.js';
import { describeStates, type PossibleState } from './possible-state.js';
import { PARTIAL_RULES, type PartialRule } from './rules.js';
import type { TraceRequirement } from './trace-requirements.js';

/** A finding with `evidence` needs only the node's id. */
type JudgedNode = Pick<PartialNode, 'id'> & Partial<Pick<PartialNode, 'eventNumber' | 'before'>>;
export type EventPlace = Pick<PartialTraceEvent, 'file' | 'line' | 'timeUs'>;

export interface Finding {
  readonly rule: PartialRule;
  /** What the node was expected to do instead, as an infinitive: "to stay leader", "not to vote for n2". */
  readonly allowed: string;
  /** What the node did, as a clause without a subject: "campaigned in term 4". */
  readonly did: string;
  /** A label that distinguishes this defect from others that break the same rule: "a deposed leader's request". */
  readonly place?: string;
  /**
   * The earlier events that prove the violation, one sentence each. The report shows them instead of the node's
   * possible states.
   */
  readonly evidence?: readonly string[];
  /**
   * The event, its number and the node's states before it. Set only if the finding is not about the node's current
   * event.
   */
  readonly at?: {
    readonly event: PartialTraceEvent;
    readonly number: number;
    readonly states: readonly PossibleState[];
  };
}

/** A step that looks like a violation, but could be explained by something legal that the trace does not record. */
export interface ExcusedStep {
  readonly rule: PartialRule;
  /** What the node did, as a clause without a subject: "campaigned in term 4". */
  readonly did: string;
  /** What the specification allows if the explanation in `by` does not apply. */
  readonly allowed?: string;
  /** The unrecorded event that would make the step legal: "an unrecorded restart". */
  readonly by: string;
  /** What the trace would have to record to settle whether the step is a violation. */
  readonly needs: TraceRequirement;
}

const A_STEP = 'a step to which it applies';

/** The reason given for an unchecked rule if the trace simply had no step to which it applies. */
export const NEVER_APPLIED_REASON = `needs ${A_STEP}`;

/** A rule whose violation may have gone unnoticed. */
export interface UncheckedRule {
  readonly name: string;
  /** What the trace lacks: "starts", "all commits". */
  readonly needs: readonly string[];
  /** Number of steps that were checked against a part of the rule. */
  readonly inPart: number;
}

/**
 * Collects the results per rule: how often it was checked, its violations, and the steps that were excused (see {@link
 * Excuse}).
 */
export class RuleResults {
  readonly violations = new ViolationCollector();
  private readonly checks = new Map<PartialRule, number>();
  /** For each rule: how often a step was excused, and the first one. */
  private readonly excuses = new Map<
    PartialRule,
    { times: number; readonly first: string; readonly needs: TraceRequirement }
  >();

  /** @param inRunTime whether the events' times are on the run's clock */
  constructor(private readonly inRunTime: boolean) {}

  /** Called for each step to which the rule was applied. */
  checked(rule: PartialRule, times = 1): void {
    if (times > 0) this.checks.set(rule, (this.checks.get(rule) ?? 0) + times);
  }

  /** By rule: how many steps were judged. */
  timesChecked(): Record<string, number> {
    return Object.fromEntries([...this.checks].map(([{ name }, times]) => [name, times]));
  }

  add(node: JudgedNode, event: EventPlace, { rule, allowed, did, evidence, at, place: kindOfStep }: Finding): void {
    const number = at?.number ?? node.eventNumber;
    const { file, line, timeUs } = at?.event ?? event;
    const clock = this.inRunTime ? '' : ' by its clock';
    const time = timeUs === undefined ? '' : `, at ${showTime(timeUs)}${clock}`;
    const place = `${file}, line ${line}${time}`;
    const before = at?.states ?? node.before ?? [];
    this.violations.add(rule.name, () => ({
      kind: rule.name,
      ...(kindOfStep !== undefined && { place: kindOfStep }),
      title: `${node.id} ${did} (${evidence ? `${file}, line ${line}` : `event ${number} of ${node.id}`})`,
      story: [
        ...(evidence ?? [`Before event ${number} of ${node.id} (${place}), ${describeStates(before)}.`]),
        describeAllowed(node.id, allowed),
        `What happened: ${node.id} ${did}${evidence ? ` (${place})` : ''}.`,
        `${rule.name} (${rule.section}): ${rule.statement}`,
      ],
      operations: [],
      nodes: [node.id],
      ...(timeUs !== undefined && { fromUs: timeUs, toUs: timeUs }),
    }));
  }

  excuse(node: JudgedNode, { file, line }: EventPlace, { rule, did, allowed, by, needs }: ExcusedStep): void {
    const known = this.excuses.get(rule);
    if (known !== undefined) {
      known.times++;
      return;
    }
    const otherwise = allowed === undefined ? '' : `; otherwise ${node.id} was expected ${allowed}`;
    const first = `${node.id} ${did} (${file}, line ${line}), which ${by} would explain${otherwise}`;
    this.excuses.set(rule, { times: 1, first, needs });
  }

  /** For each rule with excused steps, by name: a description of the first such step. */
  excused(): Map<string, string> {
    const more = (times: number) => (times > 1 ? ` (and ${count(times - 1, 'more step')})` : '');
    return new Map([...this.excuses].map(([{ name }, { times, first }]) => [name, `${first}${more(times)}`]));
  }

  marked(): MarkedFinding[] {
    const common = { reason: 'unrecorded', story: [], operations: [] } as const;
    return [...this.excuses].map(([{ name }, { times, first }]) => ({ ...common, kind: name, title: first, times }));
  }

  /** Whether any rule was checked. */
  get checkedAny(): boolean {
    return this.checks.size > 0;
  }

  /** Rules that were not violated, but that the trace records too little to check. */
  unchecked(observations: TraceContents): UncheckedRule[] {
    const violated = this.violations.rules();
    return Object.values(PARTIAL_RULES).flatMap((rule): UncheckedRule[] => {
      const inPart = this.checks.get(rule) ?? 0;
      const lacking = new Set(rule.needs.filter(({ isMet }) => !isMet(observations)));
      const excuse = this.excuses.get(rule);
      if (excuse !== undefined) lacking.add(excuse.needs);
      if (violated.includes(rule.name) || (inPart > 0 && lacking.size === 0)) return [];
      const needs = [...lacking].map(({ words }) => words);
      return [{ name: rule.name, needs: needs.length === 0 ? [A_STEP] : needs, inPart }];
    });
  }

  /** The names of the rules that were checked, apart from those that were checked only in part. */
  checkedInFull(unchecked: readonly UncheckedRule[]): string[] {
    return Object.keys(this.timesChecked()).filter((name) => !unchecked.some((rule) => rule.name === name));
  }

  /** How often each rule was checked, violated or excused, and why the others were not checked. */
  facts(unchecked: readonly UncheckedRule[]): Record<string, number | string> {
    const facts: Record<string, number | string> = {};
    for (const [{ name }, times] of this.checks) {
      facts[unchecked.some((rule) => rule.name === name) ? `in part: ${name}` : `checked ${name}`] = times;
    }
    for (const { name, needs } of unchecked) facts[`not checked: ${name}`] = `needs ${needs.join('; ')}`;
    for (const [name, what] of this.excused()) facts[`excused: ${name}`] = what;
    return { ...facts, ...this.violations.byRule() };
  }
}

/** Turns the excused steps into sentences for the summary. */
export function excusedInWords(excused: Iterable<readonly [rule: string, what: string]>): string[] {
  return [...excused].map(([rule, what]) => `Possible violation of ${rule}: ${what}.`);
}

/**
 * A sentence for the summary that lists the rules that were not checked, or only in part. Empty if all were checked.
 */
export function uncheckedInWords(unchecked: readonly UncheckedRule[]): string {
  const names = (rules: readonly UncheckedRule[]) => rules.map(({ name }) => name).join(', ');
  const none = names(unchecked.filter(({ inPart }) => inPart === 0));
  const some = names(unchecked.filter(({ inPart }) => inPart > 0));
  if (some === '') return none === '' ? '' : `Not checked: ${none}.`;
  return none === '' ? `Checked only in part: ${some}.` : `Not checked: ${none}; checked only in part: ${some}.`;
}

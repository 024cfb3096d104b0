import { allMarked, type CheckResult } from '../../core/contracts/checker.js';
import { conformanceOf } from '../../core/contracts/judged-properties.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { type FollowResult, hasSeveralOrders } from './orders.js';
import { type MismatchExplainer, type PrintedDeadEnd, type PrintedStep, stepInWords } from './stories.js';

/** What an evaluator found in a trace. */
export interface TraceFindings {
  readonly checker: string;
  /** The specification in a sentence: "commit in commit.qnt". */
  readonly title: string;
  readonly stories: MismatchExplainer;
  /** The steps of each file, without the one that gives the first state. */
  readonly files: readonly (readonly unknown[])[];
  readonly invariants: readonly string[];
  /** `comparedValues` is absent if the specification itself compares the events with its states. */
  readonly facts: CheckResult['facts'] & { readonly comparedValues?: number };
  readonly ending:
    | Extract<FollowResult<never, PrintedDeadEnd>, { kind: 'stopped' }>
    | {
        readonly kind: 'followed';
        /** A violation on one of several paths that fit the events. */
        readonly possible?: { readonly invariant: string; readonly step: PrintedStep } | undefined;
      };
}

/** Decides the verdict on a trace of actions, and words it. */
export function verdictOf({ checker, title, stories, files, invariants, facts, ending }: TraceFindings): CheckResult {
  const steps = files.reduce((sum, { length }) => sum + length, 0);
  const taken = ending.kind === 'followed' ? steps : ending.taken;
  const properties = invariants.map((name) => ({
    name,
    statement: `The invariant ${name} of ${title} holds in every state.`,
    evidence: { count: taken, unit: 'step' },
    brokenBy: [name],
  }));
  const result = (verdict: CheckResult['verdict'], summary: string, more?: Partial<CheckResult>): CheckResult => ({
    checker,
    verdict,
    ...(verdict === 'unknown' && { reason: 'undecided' }),
    summary,
    anomalies: [],
    facts: { steps, taken, ...facts },
    properties: [...properties, conformanceOf(taken)],
    ...more,
  });

  if (ending.kind === 'stopped') {
    const { unknownReason, stops } = ending;
    const progress = `${grouped(taken)} of ${count(steps, 'step')}`;
    const anomalies = stops.flatMap((stop) => (stop.kind === 'undecided' ? [] : [stories.anomaly(stop)]));
    if (unknownReason === undefined) {
      const summary = hasSeveralOrders(files)
        ? `No order of the files' events satisfies ${title}. The order that gets furthest ends after ${progress}, where no file's next event is allowed.`
        : `The trace diverges from ${title} after ${progress}.`;
      return result('invalid', summary, { anomalies });
    }
    if (unknownReason !== 'too-many-orders') return result('unknown', stories.unknownReason(unknownReason, progress));
    const ends = anomalies.map(({ title, story }) => ` ${title}. ${story[0]}`).join('');
    const wayOut = 'Add "order" to the events, or raise --max-states.';
    return result(
      'unknown',
      `The events of the files can be interleaved in too many orders to try. ${wayOut} The order that gets furthest ends after ${progress}.${ends}`,
    );
  }
  if (steps === 0)
    return result('unknown', 'The trace has no step, so nothing was checked.', { reason: 'thin-evidence' });

  const allowed = `${steps === 1 ? 'The one step is' : `All ${grouped(steps)} steps are`} allowed by ${title}${hasSeveralOrders(files) ? ', in at least one order of the files' : ''}.`;
  const { possible } = ending;
  if (possible !== undefined) {
    const unknownReason = `But ${possible.invariant} may be violated after ${stepInWords(possible.step)}: that depends on choices which the trace does not show. Record more of "state" or "picks" in the events.`;
    return result('unknown', `${allowed} ${unknownReason}`);
  }
  const held =
    invariants.length === 0
      ? 'No invariant was checked: name invariants with --invariant.'
      : `${enumerated(invariants)} ${invariants.length === 1 ? 'holds' : 'hold'} in every state.`;
  return result('valid', [allowed, ...comparison(facts.comparedValues), held].join(' '));
}

function comparison(values: number | undefined): string[] {
  if (values === undefined) return [];
  return [
    values === 0
      ? 'The events record no variable values, so no state was compared with the specification.'
      : `Recorded values that match the specification: ${grouped(values)}.`,
  ];
}

/**
 * The result for a trace that lacks steps. It is not valid. A refusal proves nothing either, because a missing step may
 * have allowed the refused one.
 *
 * @param lack a sentence on what is missing
 */
export function incompleteTraceResult(check: CheckResult, lack: string): CheckResult {
  const [first] = check.anomalies;
  if (check.anomalies.some(({ kind }) => !['not-enabled', 'other-state'].includes(kind))) return check;
  const rest = first ? `That may be why ${first.title}. ${first.story[0]}` : check.summary;
  return {
    ...check,
    verdict: 'unknown',
    reason: 'undecided',
    summary: `${lack} ${rest}`,
    lacks: lack,
    ...allMarked(check, 'incomplete-record'),
  };
}

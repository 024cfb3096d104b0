import type { Addressed, Rule } from '../../../spec/specification.js';
import type { Checker, CheckResult } from '../../core/contracts/checker.js';
import type { Reached } from '../../core/contracts/coverage.js';
import { conformanceOf } from '../../core/contracts/judged-properties.js';
import type { JudgedProperty } from '../../core/contracts/property.js';
import { count, grouped } from '../../core/kernel/count.js';
import { foreignEventsReason, missingStartsReason, verdictOnTrace } from '../verdict.js';
import { ViolationCollector } from '../violations.js';
import { Engine } from './engine.js';
import type { EngineOptions } from './engine-options.js';
import { UNRECORDED_SENDS } from './safety-checker.js';

export interface StepsOptions<Node, Message extends Addressed, Shared> extends EngineOptions<Node, Message, Shared> {
  /** The checker's name: `raft-steps`. */
  readonly name: string;
  /** The protocol's name in a sentence: `Raft`. */
  readonly title: string;
  /**
   * Returns the coverage points to report. `ofSpecification` has the points for the specification's steps and guards,
   * and is reported unchanged by default.
   */
  coverage?(ofSpecification: Reached[], engine: Engine<Node, Message, Shared>): Reached[];
  /**
   * Reasons why the trace is weak evidence even though no step was refused.
   *
   * @param consumed describes what was checked: "120 events of 3 nodes"
   */
  unknownReasons?(
    consumed: string,
    engine: Engine<Node, Message, Shared>,
  ): { unknownReason?: string | false; tooLittle?: string | false };
}

/** Checks that each event of a trace is a step of a specification, and that its invariants hold. */
export function stepsChecker<Node, Message extends Addressed, Shared>(
  options: StepsOptions<Node, Message, Shared>,
): Omit<Checker, 'conclude'> & { conclude(): CheckResult } {
  const engine = new Engine(options);
  return {
    name: options.name,
    reads: 'trace',
    class: 'safety',
    hasViolation: () => engine.refusals.total > 0 || engine.invariants.violations.total > 0,
    observe: (event) => engine.observe(event, options.name),
    afterFault: ({ timeUs }) => engine.schedule.afterFault(timeUs),
    conclude() {
      engine.finish();
      return verdictOf(engine, options);
    },
  };
}

function verdictOf<Node, Message extends Addressed, Shared>(
  engine: Engine<Node, Message, Shared>,
  options: StepsOptions<Node, Message, Shared>,
): CheckResult {
  const { name, title, nodes: ids, mapping } = options;
  const { events, foreign, unread, uncompared, unjudged, ofTraitors, refusals, invariants, skippedCuts } = engine;
  const found = refusals.total > 0 ? refusals.violations : invariants.violations;
  const { misread } = engine;
  const isExplained = options.isOwn && misread.size > 0 && [...refusals.nodes].every((node) => misread.has(node));
  const [suspect] = isExplained ? found.anomalies() : [];
  const violations = suspect ? new ViolationCollector() : found;
  const facts = {
    consumed: events - foreign - unjudged - ofTraitors,
    foreign,
    unobserved: engine.receipts.unobserved + unread + uncompared,
    chanceUnsentUnnoticed: Number(engine.sent.chanceUnnoticed.toFixed(4)),
    cuts: invariants.cuts,
    ...(skippedCuts > 0 && { skippedCuts }),
    ...(unjudged > 0 && { unjudged }),
    ...(ofTraitors > 0 && { ofTraitors }),
    ...violations.byRule(),
  };
  const ofSpecification = engine.rules.coverage();
  const coverage = options.coverage?.(ofSpecification, engine) ?? ofSpecification;
  const properties = options.isOwn
    ? [...invariantsAsProperties(engine, options), conformanceOf(facts.consumed)]
    : options.safety?.propertiesOfSteps(facts.consumed);
  if (refusals.total === 0 && engine.failure !== undefined) {
    const summary = `The specification of ${title} or its mapping failed: ${engine.failure}.`;
    return {
      checker: name,
      verdict: 'unknown',
      reason: 'harness',
      summary,
      anomalies: [],
      facts,
      coverage,
      ...(options.safety && properties && { properties }),
    };
  }
  const consumed = `${count(events - ofTraitors, 'event')} of ${count(ids.length, 'node')}`;
  const silent = mapping.starts
    ? ids.filter((_, node) => engine.nodes[node]?.starts === 0 && !engine.nodes[node].isTraitor)
    : [];
  const { unknownReason = false, tooLittle = false } = options.unknownReasons?.(consumed, engine) ?? {};
  const names = engine.foreignNames.size === 0 ? '' : ` (${[...engine.foreignNames.values()].join(', ')})`;
  const steps =
    unread + uncompared === 0
      ? `All ${consumed} are steps of the specification.`
      : `Of ${consumed}, ${grouped(unread + uncompared)} had a message that could not be ${unread > 0 ? 'read' : 'compared'}. The other events are steps of the specification.`;
  const left = ofTraitors === 0 ? '' : ` Not checked: ${count(ofTraitors, 'event')} of traitors.`;
  return verdictOnTrace({
    checker: name,
    facts,
    coverage,
    ...(properties && { properties }),
    violations,
    marked: suspect ? found.anomalies().map((each) => ({ ...each, reason: 'incomplete-record' })) : [],
    tooLittle,
    ifInvalid: refusals.total > 0 ? `Not steps of ${title}` : `Violations of the invariants of ${title}`,
    remark: suspect ? ` That may be why the trace seems to break ${suspect.kind}: ${suspect.title}.` : '',
    unknownReasons: [
      events === 0 && 'The trace is empty, so no step was checked.',
      foreignEventsReason(foreign, events, names),
      (suspect && engine.ambiguity) ?? false,
      missingStartsReason(silent, consumed),
      unknownReason,
      engine.schedule.steps === 0 &&
        `No event in the trace corresponds to a step of the specification. The trace has ${consumed}.`,
    ],
    ifValid: [
      steps + left,
      ...(invariants.cuts === 0
        ? ['No consistent cut of the trace was found, so the invariants were not checked.']
        : []),
      ...(invariants.cuts > 0 && engine.hasSkippedLastCut
        ? [
            'The invariants were not checked at the end of the trace, because the trace lacks the send events of some messages.',
          ]
        : []),
      ...(engine.schedule.thinned > 0
        ? [`The states are large, so the invariants were checked at only ${count(invariants.cuts, 'cut')}.`]
        : []),
    ].join(' '),
  });
}

/** Each invariant of a user's specification gets a row in the table of properties. */
function invariantsAsProperties<Node, Message extends Addressed, Shared>(
  { invariants, schedule, hasSkippedLastCut }: Engine<Node, Message, Shared>,
  { mapping: { specification } }: StepsOptions<Node, Message, Shared>,
): JudgedProperty[] {
  const judged = ({ name, statement }: Rule, evidence: JudgedProperty['evidence'], lacks?: string): JudgedProperty => ({
    name,
    statement,
    evidence,
    brokenBy: [name],
    ...(lacks !== undefined && { lacks }),
  });
  const lacks = invariants.cuts === 0 || hasSkippedLastCut ? UNRECORDED_SENDS : undefined;
  return [
    ...specification.invariants.map((rule) => judged(rule, { count: invariants.cuts, unit: 'state' }, lacks)),
    ...specification.stepInvariants.map((rule) => judged(rule, { count: schedule.steps, unit: 'step' })),
  ];
}

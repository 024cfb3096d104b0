// Which check judges which property, and the evidence that takes more than one `claim`.
import { count } from '../kernel/count.js';
import type { CheckResult } from './checker.js';
import type { Consistency } from './consistency.js';
import { LEADER_WORDS, type NodeWords } from './node-words.js';
import { claim, type JudgedProperty, type Property } from './property.js';
import { DETAILS, OF_CLIENTS, OF_CLUSTER } from './property-catalogue.js';
import { NEEDS_LEADER_CHANGE, NEEDS_STEPS, OF_RAFT, TRUNCATED_LOGS_FACT } from './raft-properties.js';

/** The property of the check of Maelstrom's protocol. */
export const WELL_FORMED_MESSAGES: Property = DETAILS.messages;

export const NEEDS_LONG_FAULT =
  'no fault lasted long enough beside a healthy majority; try --nemesis partition:duration=1m';

/** The property of each check that a built-in workload has. */
export const OF_WORKLOAD_CHECKS: ReadonlyMap<string, Property> = new Map(
  Object.entries({
    linearizability: OF_CLIENTS.linearizability,
    transactions: OF_CLIENTS.isolation,
    ledgers: OF_CLIENTS.transfers,
    'lost-elements': OF_CLIENTS.elements,
    'set-full': OF_CLIENTS.elements,
    'surviving-writes': OF_CLIENTS.writes,
    'total-queue': OF_CLIENTS.delivery,
    'bounded-counter': OF_CLIENTS.counters,
    'final-reads': OF_CLIENTS.convergence,
    'bank-totals': OF_CLIENTS.totals,
    'long-fork': OF_CLIENTS.noFork,
    monotonic: OF_CLIENTS.monotonic,
    'unique-ids': OF_CLIENTS.ids,
    echo: OF_CLIENTS.echo,
    kafka: OF_CLIENTS.logs,
    registrations: OF_CLIENTS.discovery,
    'leased-locks': OF_CLIENTS.exclusion,
    'ended-leases': OF_CLIENTS.leases,
    'watched-events': OF_CLIENTS.watches,
    watches: OF_CLIENTS.watches,
    'test-commands': OF_CLIENTS.commands,
  }),
);

export function consistencyProperties(promise: Consistency, operations: number): JudgedProperty[] {
  if (promise === 'linearizable') return [claim(OF_CLIENTS.linearizability, operations, 'operation')];
  const lacks = `the adapter's \`consistency\` promises only ${promise} consistency`;
  return [
    claim(OF_CLIENTS[promise], operations, 'operation'),
    { ...claim(OF_CLIENTS.linearizability, 0, 'operation', lacks), brokenBy: [] },
  ];
}

export function isolationAt(level: string): Property {
  return { ...OF_CLIENTS.isolation, statement: `Transactions have the isolation level ${level}.` };
}

/** Stands for each rule of a specification that has no property of its own. */
export function conformanceOf(steps: number): JudgedProperty {
  return { ...OF_CLUSTER.conformance, evidence: { count: steps, unit: 'step' } };
}

/** For a check of messages. Its warnings are about other rules than those of the properties. */
export function messageProperties(properties: readonly JudgedProperty[], messages: number): JudgedProperty[] {
  return [
    ...properties.map((each) => ({ ...each, isBesideWarnings: true })),
    { ...claim(OF_CLUSTER.conformance, messages, 'message'), lacks: 'the messages show only a part' },
  ];
}

/**
 * Polling can refute two of Raft's properties, for a system that has leaders and terms. It misses short-lived states, so it
 * confirms them only in part.
 */
export function statusProperties(
  { reports, terms, digestsCompared = 0 }: { reports: number; terms: number; digestsCompared?: number },
  words: Pick<NodeWords, 'leader' | 'term'>,
): JudgedProperty[] {
  const status = claim(DETAILS.status, reports, 'report', 'the nodes reported nothing');
  if (words.leader !== LEADER_WORDS.leader || words.term !== LEADER_WORDS.term || terms === 0) return [status];
  const polled = (rule: keyof typeof OF_RAFT, kind: string, times: number, unit: string, ifNone: string) => ({
    ...claim(OF_RAFT[rule], times, unit),
    brokenBy: [rule, kind],
    lacks: times > 0 ? "only by polling the nodes' status" : ifNone,
  });
  return [
    // The check compares leaders only if it has seen two terms, because some systems report a constant.
    polled('ElectionSafety', 'two-leaders', terms > 1 ? terms : 0, 'term', NEEDS_LEADER_CHANGE),
    polled('StateMachineSafety', 'replicas-differ', digestsCompared, 'compared digest', NEEDS_STEPS),
    status,
  ];
}

/** For a check of a partial trace of Raft, whose facts are `checked RULE`, `in part: RULE` and `not checked: RULE`. */
export function partialTraceProperties(
  facts: CheckResult['facts'],
  source: 'recorded steps' | 'logs' | 'messages',
): JudgedProperty[] {
  const unseen = source === 'recorded steps' ? 'needs more kinds of step (assay docs traces)' : NEEDS_STEPS;
  const gap = TRUNCATED_LOGS_FACT in facts ? 'the beginning of a log is missing' : undefined;
  const timesOf = (fact: string): number => Number(facts[fact] ?? 0);
  const judged = (property: keyof typeof OF_RAFT, rule: string = property): JudgedProperty => {
    const [whole, inPart] = [timesOf(`checked ${rule}`), timesOf(`in part: ${rule}`)];
    const isUntried = facts[`not checked: ${rule}`] === 'needs a step to which it applies';
    const ifNone = isUntried ? 'no step put it to the test; run longer, and with faults' : unseen;
    const lacks = whole > 0 ? gap : inPart > 0 && `the ${source} show only a part`;
    return {
      ...claim(OF_RAFT[property], whole + inPart, 'step', ifNone),
      brokenBy: [...new Set([property, rule])],
      ...(lacks && { lacks }),
    };
  };
  const rules = (prefix: string): number => Object.keys(facts).filter((fact) => fact.startsWith(prefix)).length;
  const checked = rules('checked ');
  const steps = checked + rules('in part: ') > 0 ? timesOf('consumed') + timesOf('judged') : 0;
  const isWhole = source === 'recorded steps' && rules('not checked: ') === 0;
  return [
    judged('ElectionSafety'),
    // Where the nodes record their appends, the rule for a leader's append covers this property.
    judged('LeaderAppendOnly', source === 'messages' ? 'LeaderAppendOnly' : 'ClientRequest'),
    judged('LogMatching'),
    judged('LeaderCompleteness'),
    judged('StateMachineSafety'),
    {
      ...claim(OF_CLUSTER.conformance, steps, 'step', unseen),
      ...(!isWhole && steps > 0 && { lacks: `only ${count(checked, 'rule')} could be checked in full` }),
    },
  ];
}

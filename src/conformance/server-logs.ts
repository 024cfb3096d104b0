import { type CheckResult, markedIn, type Verdict } from '../core/contracts/checker.js';
import { partialTraceProperties } from '../core/contracts/judged-properties.js';
import type { MemberChanges } from '../core/contracts/member-changes.js';
import { TRUNCATED_LOGS_FACT } from '../core/contracts/raft-properties.js';
import type { DataFile, LogStep, LogSteps } from '../core/contracts/server-logs.js';
import { type ServerLog, savedDataFile } from '../core/contracts/server-logs.js';
import type { System } from '../core/contracts/system.js';
import { type PartialTraceEvent, parseTraceLine, TRACE_FORMAT } from '../core/history/raft/schema.js';
import type { Timeline } from '../core/history/timeline.js';
import { count } from '../core/kernel/count.js';
import { AssayError, messageOf } from '../core/kernel/errors.js';
import type { NodeId } from '../core/kernel/ids.js';
import { excusedInWords, NEVER_APPLIED_REASON } from './raft/partial/findings.js';
import { allowancesInWords } from './raft/partial/unrecorded-changes.js';
import { raftTraceSpecification } from './raft/trace-specification.js';

/** The name of the check in a run's record. */
export const SERVER_LOGS_CHECK = 'server-logs';

interface LogCheck {
  readonly system: System;
  readonly systemOptions: Record<string, unknown>;
  readonly nodes: readonly NodeId[];
  readonly logs: ReadonlyMap<NodeId, ServerLog>;
  readonly files?: ReadonlyMap<NodeId, readonly DataFile[]>;
  /** Undefined if Assay did not change the members. */
  readonly memberChanges?: MemberChanges | undefined;
  /** The run's faults. Default: none. */
  readonly timeline?: Timeline;
}

/**
 * Checks whether the steps in the servers' logs agree with Raft's specification. If the logs show too little, the
 * result is valid but not judged. It is unknown if the adapter finds no step at all in whole logs. Undefined if the
 * system's adapter does not read logs, or if there are none.
 *
 * @throws AssayError `plugin` if the adapter throws or returns malformed steps
 */
export function checkServerLogs(check: LogCheck): CheckResult | undefined {
  const { system, systemOptions, nodes, logs, memberChanges } = check;
  if (!system.logSteps || logs.size === 0) return undefined;
  // The files of a wiped node do not belong to its whole log.
  const files = new Map(check.files);
  for (const { node } of memberChanges?.wipes ?? []) files.delete(node);
  const texts = new Map([...logs].map(([node, { lines }]) => [node, lines.map(({ text }) => text)]));
  let groups: { readonly read: LogSteps; readonly steps: readonly LogStep[] }[];
  try {
    const read = system.logSteps(texts, { nodes, options: systemOptions, files });
    groups = ('steps' in read ? [read] : read).map((each) => ({ read: each, steps: [...each.steps] }));
  } catch (error) {
    const message = `system ${system.name} threw in logSteps: ${messageOf(error)}`;
    throw new AssayError('plugin', message, undefined, { cause: error });
  }
  const cutOff = [...logs].filter(([, log]) => log.isCutOff).map(([node]) => node);
  const results = groups.map(({ read, steps }) => {
    const members = read.nodes ?? nodes;
    const events = [
      // If the beginning of a log is missing, insert an empty event in its place. Otherwise the next start in the log
      // would count as the node's first.
      ...cutOff
        .filter((node) => members.includes(node))
        .map((node): PartialTraceEvent => ({ name: 'State', node, file: logFile(node), line: 0 })),
      ...steps.map((step) => eventOf(step, logs.get(step.node), system.name)),
    ];
    return inGroup(judge(events, read, members, check), read.group);
  });
  const someGroupIs = (verdict: Verdict) => results.some((result) => result.verdict === verdict);
  const verdict = (['invalid', 'valid'] as const).find(someGroupIs) ?? 'unknown';
  const decisive = results.filter((result) => result.verdict === verdict);
  const facts = { ...sumOf(results), ...(cutOff.length > 0 && { [TRUNCATED_LOGS_FACT]: cutOff.join(', ') }) };
  const missing = cutOff.length > 0 ? ` The beginning of the log is missing on ${cutOff.join(', ')}.` : '';
  const anomalies = decisive.flatMap((result) => result.anomalies);
  const properties = partialTraceProperties(facts, 'logs');
  const common = { checker: SERVER_LOGS_CHECK, anomalies, properties, ...markedIn(results) };
  if (verdict === 'invalid') {
    const rules = [...new Set(anomalies.map(({ kind }) => kind))].join(', ');
    const summary = `The servers' logs show a violation of Raft (${rules}): ${anomalies[0]?.title}.${missing}`;
    return { ...common, verdict, summary, facts };
  }
  const steps = groups.reduce((sum, group) => sum + group.steps.length, 0);
  if (steps === 0 && cutOff.length === 0) {
    const lacks = `the \`logSteps\` of system ${system.name} found no step in the servers' logs. Check its patterns and the servers' log level.`;
    return { ...common, verdict: 'unknown', reason: 'undecided', summary: `Not checked: ${lacks}`, lacks, facts };
  }
  if (verdict === 'unknown') {
    const summary = `The servers' logs contain too little information to check them against Raft's specification.${missing}`;
    const reason = decisive[0]?.summary ?? 'The logs mention no Raft group.';
    return { ...common, verdict: 'valid', caveat: 'not-judged', summary, facts: { ...facts, reason } };
  }
  const rules = factsNamed('checked ', facts).length;
  const unchecked = factsNamed('not checked: ', facts);
  const excused = factsNamed('excused: ', facts);
  const limits = unchecked.length > 0 ? ` Not checked, or only in part: ${count(unchecked.length, 'rule')}.` : '';
  const clusters = groups.length > 1 ? [count(groups.length, 'Raft group')] : [];
  const checked = [...clusters, count(steps, 'step'), count(rules, 'rule')].join(', ');
  const agree = `The servers' logs agree with Raft's specification (${checked}).`;
  const summary = `${[agree, ...excusedInWords(excused), ...allowancesInWords(facts)].join(' ')}${limits}${missing}`;
  return { ...common, verdict, summary, ...(excused.length > 0 && { caveat: 'warning' }), facts };
}

/** The facts whose names begin with `prefix`, with that prefix removed. */
function factsNamed(prefix: string, facts: CheckResult['facts']): [name: string, value: string][] {
  const found = Object.entries(facts).filter(([fact]) => fact.startsWith(prefix));
  return found.map(([fact, value]) => [fact.slice(prefix.length), `${value}`]);
}

/** Names the Raft group in the titles of its anomalies. */
function inGroup(result: CheckResult, group: string | undefined): CheckResult {
  if (group === undefined) return result;
  const anomalies = result.anomalies.map((each) => ({ ...each, title: `in group ${group}, ${each.title}` }));
  return { ...result, anomalies };
}

/** The facts of all groups, with their numbers added up. */
function sumOf(results: readonly CheckResult[]): Record<string, number | string> {
  const facts: Record<string, number | string> = {};
  for (const [fact, value] of results.flatMap((result) => Object.entries(result.facts))) {
    const before = facts[fact];
    facts[fact] = typeof before === 'number' && typeof value === 'number' ? before + value : value;
  }
  // Downgrade a rule to "checked in part" if the logs of any group lack what the rule needs.
  for (const [rule, times] of factsNamed('checked ', facts)) {
    const reasons = results.map((result) => result.facts[`not checked: ${rule}`]);
    const reason =
      rule in facts ? undefined : reasons.find((each) => each !== undefined && each !== NEVER_APPLIED_REASON);
    if (reason === undefined) {
      delete facts[`not checked: ${rule}`];
      continue;
    }
    delete facts[`checked ${rule}`];
    facts[`in part: ${rule}`] = Number(times) + Number(facts[`in part: ${rule}`] ?? 0);
    facts[`not checked: ${rule}`] = reason;
  }
  return facts;
}

function judge(
  events: readonly PartialTraceEvent[],
  { recorded, replicas, forgetsTerms = false }: LogSteps,
  nodes: readonly NodeId[],
  check: LogCheck,
): CheckResult {
  const { timeline } = check;
  const memberChanges = changesInGroup(check, replicas ?? nodes.length);
  const survey = raftTraceSpecification.survey();
  for (const event of events) survey.note(event);
  const header = { kind: 'header', format: TRACE_FORMAT, nodes, recorded } as const;
  const mayForget = (node: NodeId): boolean => forgetsTerms || timeline?.had({ node, trait: 'loses-data' }) === true;
  survey.finish({ header, hidesMessages: true, doubtful: [], inRunTime: true, memberChanges, mayForget });
  const checker = survey.partialChecker(nodes);
  for (const event of events) checker.observe(event);
  return checker.conclude(0);
}

/** The cluster's changes for a group that may be smaller. Every node that lost its vote may have been one of its replicas. */
function changesInGroup({ nodes, memberChanges }: LogCheck, replicas: number): MemberChanges | undefined {
  if (!memberChanges) return undefined;
  const outside = Math.max(0, nodes.length - replicas);
  return { ...memberChanges, fewestVoters: Math.max(1, memberChanges.fewestVoters - outside) };
}

function eventOf(step: LogStep, log: ServerLog | undefined, system: string): PartialTraceEvent {
  const parsed = parseTraceLine({ kind: 'trace', ...step });
  if (parsed.is !== 'event') {
    const problem = parsed.is === 'malformed' ? parsed.what : 'a header';
    throw new AssayError(
      'plugin',
      `logSteps of system ${system} returned a malformed step for line ${step.line} of ${step.node}: ${problem}`,
      '`assay docs traces` describes the steps.',
    );
  }
  if (step.file !== undefined) return { ...step, file: savedDataFile(step.node, step.file) };
  const timeUs = log?.lines[step.line - 1]?.timeUs;
  return { ...step, file: logFile(step.node), ...(timeUs !== undefined && { timeUs: Math.max(0, timeUs) }) };
}

/** Where the backend saves a node's log in the run's folder. */
export function logFile(node: NodeId): string {
  return `nodes/${node}.log`;
}

import type { Anomaly, Checker, CheckResult, MarkedFinding } from '../../core/contracts/checker.js';
import type { MarkReason } from '../../core/contracts/marks.js';
import { claim } from '../../core/contracts/property.js';
import { OF_CLIENTS } from '../../core/contracts/property-catalogue.js';
import { runsDuringFaults, TEST_COMMAND_F, TEST_COMMANDS_NAME } from '../../core/contracts/test-commands.js';
import { type AssertionEvent, isBroken } from '../../core/history/assertions.js';
import type { CompletionEvent, ProcessId, RunEvent } from '../../core/history/events.js';
import { count } from '../../core/kernel/count.js';
import { isStackLine, quoteLogLine, summarizeLogLine } from '../../core/kernel/log-lines.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import type { FaultKind } from '../../core/ports/faults.js';
import { dedupeMarked } from '../common/dedupe-marked.js';
import { markByAssertion } from '../nodes/assertions/panics.js';

/** How the `error` of a command begins that Assay has given up waiting for. */
export const HUNG_ERROR_PREFIX = 'did not end';

/** How the first line of an `error` ends if a fault excuses the exit. */
const AFTER_FAULT = /(?<=^exited with \d+) after the fault (\S+) hit its node/;

/** How many failures of one command with one exit code are told. */
const MOST_ALIKE = 3;
const BRIEF_LINES = 8;

/** The first line of an `error` says how the command ended. The others are the end of its output. */
export function errorOf(ending: string, output: readonly string[]): string {
  return [ending, ...output].join('\n');
}

/** A command that exits with another code than 0 is a violation. One that does not end proves nothing. */
export function exitCodeChecker(): Checker {
  const startsUs = new Map<ProcessId, Micros>();
  const failures: { readonly end: CompletionEvent; readonly anomaly: Anomaly }[] = [];
  const marked: MarkedFinding[] = [];
  const broken: AssertionEvent[] = [];
  const hung: CompletionEvent[] = [];
  /** The machines that have run commands under faults, and those of them that have lost power since. */
  const used = new Set<unknown>();
  const forgetful = new Set<unknown>();
  const facts = { succeeded: 0, failed: 0, killed: 0, hung: 0 };

  // In real time, an assertion may arrive after the end of its command.
  const unexplained = () => failures.flatMap(({ end, anomaly }) => (markOf(end, broken) ? [] : anomaly));

  function observe(event: RunEvent): void {
    if (event.kind === 'assertion' && isBroken(event)) broken.push(event);
    if (event.kind === 'fault' && event.phase === 'inject' && event.fault.kind === 'power')
      for (const node of event.fault.nodes) if (used.has(node)) forgetful.add(node);
    if (!('process' in event) || event.f !== TEST_COMMAND_F) return;
    if (runsDuringFaults(event.key ?? '')) used.add(event.value);
    if (event.kind === 'invoke') startsUs.set(event.process, event.timeUs);
    else if (event.kind === 'ok') facts.succeeded++;
    else if (event.kind === 'fail' || AFTER_FAULT.test(event.error ?? '')) {
      facts[event.kind === 'fail' ? 'failed' : 'killed']++;
      const anomaly = anomalyOf(event, startsUs.get(event.process) ?? event.timeUs, forgetful.has(event.value));
      const mark = markOf(event, broken);
      if (mark) marked.push({ ...anomaly, ...mark });
      else if (unexplained().filter(({ place }) => place === anomaly.place).length < MOST_ALIKE)
        failures.push({ end: event, anomaly });
    } else if (event.error?.startsWith(HUNG_ERROR_PREFIX)) facts.hung = hung.push(event);
    else facts.killed++;
  }

  function conclude(): CheckResult {
    const anomalies = unexplained();
    const explained = failures.flatMap(({ end, anomaly }) => {
      const mark = markOf(end, broken);
      return mark ? { ...anomaly, ...mark } : [];
    });
    const properties = [claim(OF_CLIENTS.commands, facts.succeeded, 'command')];
    const findings = { anomalies, ...dedupeMarked([...explained, ...marked]) };
    const result = { checker: TEST_COMMANDS_NAME, ...findings, facts, properties };
    const [first] = anomalies;
    if (first) return { ...result, verdict: 'invalid', summary: `A test command failed: ${first.title}.` };
    const [stuck] = hung;
    if (stuck) {
      const [ending, ...output] = stuck.error?.split('\n') ?? [];
      const said = output.length > 0 ? ` Its last line was ${quoteLogLine(output.at(-1) as string)}.` : '';
      const summary = `${stuck.key} on ${stuck.value} ${ending}, which proves nothing.${said} If it needs more time, pass --workload ${TEST_COMMANDS_NAME}:timeout=10m.`;
      return { ...result, verdict: 'unknown', isSafety: false, summary };
    }
    const killed =
      facts.killed > 0 ? ` Not checked: ${count(facts.killed, 'command')} that Assay killed or disturbed.` : '';
    const failed =
      facts.failed > 0 ? `${facts.failed} failed at an assertion, which the assertions check reports` : 'none failed';
    const summary = `${count(facts.succeeded, 'test command')} exited with 0, and ${failed}.${killed}`;
    return {
      ...result,
      verdict: 'valid',
      ...(facts.succeeded + facts.failed === 0 && { caveat: 'not-judged' }),
      summary: startsUs.size > 0 ? summary : 'No test command was run.',
    };
  }

  return {
    name: TEST_COMMANDS_NAME,
    reads: 'history',
    class: 'safety',
    hasViolation: () => unexplained().length > 0,
    observe,
    conclude,
  };
}

/** Present if a fault excuses the exit, or if the command has given up because of a broken assertion. */
function markOf(
  { timeUs, key, value, error = '' }: CompletionEvent,
  broken: readonly AssertionEvent[],
): { reason: MarkReason; message: string } | undefined {
  const [ending = '', ...log] = error.split('\n');
  const message = `${key}: ${lastNonStackLine(log) ?? ending}`;
  const fault = AFTER_FAULT.exec(ending)?.[1] as FaultKind | undefined;
  if (fault) return { reason: hasTrait(fault, 'breaks-disk') ? 'bad-disk' : 'node-taken-away', message };
  const reason = log.some(isStackLine) ? lastNonStackLine(log) : undefined;
  const exitCode = Number(ending.split(' ').at(-1));
  const end = { kind: 'crash', cause: 'exit', timeUs, node: String(value), exitCode, log } as const;
  const mark = markByAssertion(reason ? { ...end, reason } : end, broken);
  return mark && { reason: mark, message };
}

function anomalyOf(
  { process, key, value: machine, error = '', timeUs }: CompletionEvent,
  invokeUs: Micros,
  hasLostPower: boolean,
): Anomaly {
  const [ending, ...output] = error.split('\n');
  const reason = lastNonStackLine(output);
  const caution = `${machine} had lost power, and may have lost what earlier commands wrote there without a sync. If later commands need those files, sync the files, or hunt with --without power.`;
  const steps = (lines: readonly string[]) => [
    ...(hasLostPower ? [caution] : []),
    `${showTime(invokeUs)}: ${machine} started ${key}.`,
    ...lines.map((line) => `It wrote: ${summarizeLogLine(line, 300)}`),
    `${showTime(timeUs)}: it ${ending}.`,
  ];
  const brief = output.filter((line) => line === reason || !isStackLine(line)).slice(-BRIEF_LINES);
  return {
    kind: 'command-failed',
    place: `${key}: ${ending}`,
    title: `${key} on ${machine} ${ending} at ${showTime(timeUs)}${reason ? `: ${quoteLogLine(reason)}` : ', without output'}`,
    story: steps(output),
    ...(brief.length < output.length && { brief: steps(brief) }),
    operations: [{ process, invokeUs }],
    fromUs: invokeUs,
    toUs: timeUs,
  };
}

/** The last line that is no frame of a stack. Go prints the reason before the stack, and Python after it. */
export function lastNonStackLine(output: readonly string[]): string | undefined {
  return (
    output.findLast((line) => /^(panic|fatal error): /.test(line)) ?? output.findLast((line) => !isStackLine(line))
  );
}

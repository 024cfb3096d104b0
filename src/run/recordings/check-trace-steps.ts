import type { TraceCheckResult } from '../../conformance/follow/trace-files.js';
import { type Checker, type CheckResult, worstVerdict } from '../../core/contracts/checker.js';
import type { SummaryParts } from '../../core/contracts/trace-specification.js';
import { TRACE_LIMITS, traceLimitError } from '../../core/history/trace-limits.js';
import { lackingFields, protocolCheckedBy, UnknownTraceNames } from '../../core/history/trace-vocabulary.js';
import { count, grouped } from '../../core/kernel/count.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { lostSnapshotSizes } from '../../results/store/upgrade/snapshot-sizes.js';
import type { TraceFiles } from './trace-files.js';

export interface CheckedTrace extends TraceCheckResult {
  /** For a partial trace: the parts of its check's summary, if some rules were not checked. */
  readonly parts?: SummaryParts;
}

export function checkedTrace(
  files: TraceFiles,
  found: Pick<CheckedTrace, 'nodes' | 'events' | 'checks'>,
): CheckedTrace {
  const verdict = worstVerdict(found.checks.map((check) => check.verdict));
  return { file: files.names.join(', '), verdict, ...found, notes: [...files.notes] };
}

interface Options {
  readonly budgetMs: number;
  /**
   * Whether Raft's reader has already read the files. If so, it has read their headers and reported unknown content.
   */
  readonly wasSurveyed?: boolean;
}

/** Without one of these fields, a built-in step cannot be replayed. The engine would report that as its own failure. */
const LISTS = ['log', 'entries', 'indexes', 'slots', 'by', 'reads', 'proposals', 'skipped'];

/**
 * Passes the steps of a complete trace to its checkers. Content that the protocol does not have is reported in the
 * files' notes.
 *
 * @throws AssayError `bad-file`, naming file and line, if a step lacks what a checker needs
 */
export async function checkTraceSteps(
  files: TraceFiles,
  nodes: readonly NodeId[],
  checkers: readonly Checker[],
  { budgetMs, wasSurveyed = false }: Options,
): Promise<CheckedTrace> {
  const protocol = wasSurveyed ? undefined : protocolCheckedBy(checkers);
  const unknown = protocol && new UnknownTraceNames(protocol);
  const ofTrace = checkers.filter(({ reads }) => reads === 'trace');
  const groups = new Set<unknown>();
  const upgrade = lostSnapshotSizes();
  let events = 0;
  await files.eachEvent((event, file, line) => {
    events++;
    upgrade(event);
    unknown?.note(event, file, line);
    if (event.name === 'GroupStep' && groups.add(event.group).size > TRACE_LIMITS.groups) {
      const most = grouped(TRACE_LIMITS.groups);
      throw traceLimitError(
        `${file}, line ${line}: the trace has more than ${most} groups`,
        'Split the trace, and check fewer groups at a time.',
      );
    }
    const list = unknown && lackingFields(event).find((field) => LISTS.includes(field));
    for (const checker of ofTrace) {
      try {
        if (list) throw new Error(`it lacks the field ${list}`);
        checker.observe(event);
      } catch (error) {
        throw unchecked(`${file}, line ${line}, ${event.name} of ${event.node},`, checker, error);
      }
    }
  }, wasSurveyed);
  for (const note of unknown?.notes() ?? []) files.notes.add(note);
  const checks: CheckResult[] = [];
  for (const checker of checkers) {
    try {
      checks.push(await checker.conclude(budgetMs));
    } catch (error) {
      throw unchecked(files.names.join(', '), checker, error);
    }
  }
  if (!unknown?.events.total) return checkedTrace(files, { nodes, events, checks });
  const remark = ` Not checked, because ${protocol} has no such events: ${unknown.events.inWords()}.`;
  return checkedTrace(files, { nodes, events, checks: checks.map((check) => withRemark(check, remark)) });
}

/** Adds the remark only to a `-steps` check, because only that claims to have judged every event. */
function withRemark(check: CheckResult, remark: string): CheckResult {
  if (!check.checker.endsWith('-steps')) return check;
  return { ...check, summary: `${check.summary}${remark}`, ...(check.verdict === 'valid' && { caveat: 'warning' }) };
}

/**
 * The error for a checker that threw on a step. For speed, the checkers do not validate a step's fields, because they
 * also judge running clusters.
 */
function unchecked(what: string, { name }: Checker, cause: unknown): AssayError {
  if (cause instanceof AssayError) return cause;
  return new AssayError(
    'bad-file',
    `${what} could not be checked by ${name}: ${messageOf(cause)}`,
    'This step or an earlier one lacks a field, or has a field of the wrong type. A partial trace of Raft needs --spec raft.',
    { cause },
  );
}

/** @throws AssayError `bad-file` if the trace mentions more than `most` nodes */
export function requireNodeLimit({ names }: TraceFiles, nodes: number, most: number): void {
  if (nodes <= most) return;
  throw traceLimitError(
    `${names.join(', ')} mentions more than ${count(most, 'node')}`,
    'Check that each node has the same name in all events.',
  );
}

import { CRASHES_CHECK } from '../../../checkers/nodes/crashes/crashes.js';
import { lacksReason, lineBeforeAbort } from '../../../core/history/crash-words.js';
import type { CrashEvent } from '../../../core/history/events.js';
import type { RunRecord } from '../../store/run-record.js';
import { findingOf } from '../../verdict/failure.js';
import { type Finding, findingsOf } from '../../verdict/findings.js';
import { describeLogLine } from '../../words/describe-log-line.js';
import type { CrashLog, LogLine } from './run-view.js';

/** How many of a node's lines before its panic the page shows with it. */
const LINES_BEFORE = 6;

/** The crash that a run's story ends with, or else its first. */
export function mainCrashOf({ checks, options }: RunRecord): Finding | undefined {
  const shows = options.schedule?.shows;
  const shown = shows?.checker === CRASHES_CHECK ? findingOf(checks, shows) : undefined;
  return shown ?? findingsOf(checks).find(({ checker }) => checker === CRASHES_CHECK);
}

/** A crashed node's log around the line that says why it crashed. Undefined if it logged nothing. */
export function crashLogOf(crash: CrashEvent, logs: readonly LogLine[]): CrashLog | undefined {
  const { node, timeUs } = crash;
  const [complaint] = lacksReason(crash) ? (crash.complaint ?? []) : [];
  // The excerpt has only the last lines, and the complaint may stand far above them.
  const log =
    complaint === undefined || crash.log.includes(complaint)
      ? crash.log
      : [...(crash.complaint ?? []), '…', ...crash.log];
  const lines = log.map(describeLogLine);
  const index = complaint === undefined ? indexOfReason(crash) : log.indexOf(complaint);
  const reason = lines[index];
  if (reason === undefined) return undefined;
  const own = logs.filter((line) => line.node === node);
  const [found] = own
    .filter(({ text }) => text.trim() === reason.trim())
    .sort((left, right) => Math.abs(left.timeUs - timeUs) - Math.abs(right.timeUs - timeUs));
  // The event has nothing from before a panic.
  const earlier = found
    ? own.filter(({ number }) => number < found.number).map(({ text }) => text)
    : lines.slice(0, index);
  const before = earlier.filter((text) => text !== '').slice(-LINES_BEFORE);
  return { node, before, reason, after: lines.slice(index + 1), number: found?.number };
}

/** The line that has most words of the reason. Without a reason, the node's last words are the best guess. */
function indexOfReason(crash: CrashEvent): number {
  const { log, reason } = crash;
  if (reason === undefined) return log.length - 1;
  const last = lineBeforeAbort(crash);
  if (last !== undefined) return log.lastIndexOf(last);
  const words = reason.split(/[\s:]+/).filter(Boolean);
  const shared = log.map((line) => words.filter((word) => line.includes(word)).length);
  return shared.indexOf(Math.max(...shared));
}

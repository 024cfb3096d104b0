import { reasonIn } from '../../core/history/complaints.js';
import { describeCrash, signalOf } from '../../core/history/crash-words.js';
import type { Excuse } from '../../core/history/events.js';
import { failedFramesOf, sourceKeyOf } from '../../core/history/failed-frames.js';
import { isRuntimeError } from '../../core/history/runtime-errors.js';
import { logLineTemplate } from '../../core/history/signs.js';
import { sourceFrameOf } from '../../core/history/source-frames.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { summarizeLogLine } from '../../core/kernel/log-lines.js';
import type { Micros } from '../../core/kernel/units.js';
import type { ClusterOptions } from '../cluster.js';
import { findPanics, mayBePanic, panicExcerpt, reportedSignal } from './find-panics.js';
import { namesDamage } from './last-words.js';
import { type LinePatterns, matchesAnyPattern } from './line-patterns.js';
import { plainText } from './log-line.js';
import { mayWrapPanic, unwrapPanics } from './logged-panics.js';
import type { Panic } from './panic.js';
import {
  type CrashContext,
  type CrashJudgement,
  type ExitOrPanic,
  judgeCrash,
  SHUTDOWN_GRACE_US,
  type UnexpectedEnd,
} from './rule.js';
import { findUnclassified, mayBeUnclassified } from './unclassified.js';

/** The most crashes with the same words and source line that a node's log yields: a server may panic at each request. */
const MOST_ALIKE = 10;

/** The most kinds of stack traces and fatal lines that a node's log yields if they are unclassified. */
const MOST_UNCLASSIFIED = 20;

/** How many lines before a panic or an end may explain it. */
const LINES_BEFORE = 100;

/** Each continues "n1 stopped" or "n1 panicked". */
const EXCUSED: Readonly<Record<Excuse, string>> = {
  'bad-disk': 'on a bad disk',
  'no-member': 'after its removal',
  'lost-connection': 'in a thread that had lost a connection',
  shutdown: 'while the run stopped it',
  traitor: 'as a traitor',
  'companion-exit': 'as a companion',
  restarted: 'during its start, and was restarted',
  'harmless-line': 'with a line that the adapter calls harmless',
  'stalled-disk': 'on a stalled disk',
  unclassified: 'after an error',
};

interface Line {
  readonly text: string;
  readonly timeUs: Micros;
}

export interface CrashFinding extends CrashJudgement {
  readonly timeUs: Micros;
}

type Listeners = Pick<ClusterOptions, 'onCrash' | 'onNote'>;

/** Reports a companion's crashes as notes, so that nothing takes it for a node. */
export function companionCrashListeners({ onNote }: Listeners): Listeners {
  const note: typeof onNote = (text, excuse, crash) =>
    onNote(
      crash?.exitCode ? `the command of ${crash.node} ended with exit code ${crash.exitCode}` : text,
      excuse,
      crash,
    );
  return { onNote: note, onCrash: (crash) => note(describeCrash(crash), undefined, crash) };
}

/** A quick test of a single line: false if {@link CrashReports} would find nothing at it. */
export function mayReportCrash(line: string, { fatalLines }: LinePatterns = {}): boolean {
  const text = line.includes('\x1b') ? plainText({ text: line }) : line;
  return mayBePanic(text) || mayWrapPanic(text) || mayBeUnclassified(text) || matchesAnyPattern(fatalLines, text);
}

/** Finds the ends and panics of one node, and has {@link judgeCrash} judge each of them once. */
export class CrashReports {
  private readonly judged = new Set<string>();
  private readonly alike = new Map<string, number>();
  private readonly unclassified = new Set<string>();

  constructor(
    private readonly node: NodeId,
    private readonly listeners: Listeners,
    private readonly named: LinePatterns = {},
  ) {}

  /**
   * Judges a process that ended although no fault had ended it, with the panic that caused that.
   *
   * @param log the last lines of that process
   */
  ofEnd(log: readonly Line[], timeUs: Micros, end: UnexpectedEnd, situation: CrashContext): CrashFinding {
    const read = new ReadLog(log, this.named);
    const isRecent = ({ line }: Panic) => read.timeOf(line) >= timeUs - SHUTDOWN_GRACE_US;
    // A real process may dump its core for seconds after its last line.
    const mayDumpCore = end.kind === 'exited' && signalOf({ exitCode: end.code, log: [] }) !== undefined;
    // A crashed process of Erlang can explain its node's exit, but not a death by a signal.
    const panics = read.panics.filter(({ complaint }) => !complaint || (end.kind === 'exited' && !mayDumpCore));
    const lastWordsUs = mayDumpCore ? read.timeOf(read.texts.length - 1) : timeUs;
    // A sanitizer's report explains no end that comes after other lines.
    const last = panics.findLast(
      (each) => each.kind !== 'report' || (end.kind === 'exited' && !mayDumpCore && read.endsWith(each)),
    );
    let panic: Panic | undefined;
    if (end.kind === 'crashed' || end.code !== 0) {
      const isCause = last && (isRecent(last) || last.kind === 'whole-process');
      const isSurvivable = !isCause || (last.kind !== 'whole-process' && last.kind !== 'fatal-line');
      const from = Math.max(read.firstSince(lastWordsUs - SHUTDOWN_GRACE_US), isCause ? last.line + 1 : 0);
      panic = (isSurvivable ? reportedSignal(read.texts, from) : undefined) ?? (isCause ? last : undefined);
    } else if (last?.kind === 'fatal-line' && isRecent(last)) panic = last;
    // A logger, the runtime and a handler of signals may each report the same failure.
    const isSame = (each: Panic) =>
      isRecent(each) &&
      (each.kind === 'whole-process' ||
        each.kind === 'fatal-line' ||
        (each.kind === 'recovered' && !isRuntimeError(each.reason)));
    if (panic) for (const each of [panic, ...read.panics.filter(isSame)]) this.judged.add(read.keyOf(each));
    const closingUs = lastWordsUs - SHUTDOWN_GRACE_US;
    const judgement = judgeCrash({ ...read.incident(panic, timeUs), end, closing: read.splitAt(closingUs) }, situation);
    for (const each of read.unclassified()) {
      const isPartOfEnd = !judgement.excuse || each.complaint?.[0] === judgement.crash.complaint?.[0];
      if (isPartOfEnd && read.timeOf(each.line) >= closingUs) this.judged.add(read.keyOf(each));
    }
    return { timeUs, ...judgement };
  }

  /** Reports the panics in one of the adapter's `logFiles`. Its lines have no times, so each gets the excuses of the whole run. */
  reportLogFile(bytes: Uint8Array, stoppingUs: Micros, disk: CrashContext['disk']): void {
    const situation: CrashContext = { disk, isStopping: true, isUndated: true, hasAnswered: true, machine: {} };
    const lines = Buffer.from(bytes).toString().split('\n');
    const log = lines.map((text) => ({ text, timeUs: stoppingUs }));
    for (const finding of this.ofLog(log, () => situation)) this.report(finding);
  }

  /**
   * Judges the panics of one process that did not end it: it lived on, or a fault or the run stopped it first.
   *
   * @param untilUs later panics are left for another call
   */
  ofLog(
    log: readonly Line[],
    situationAt: (timeUs: Micros) => CrashContext,
    untilUs = Number.POSITIVE_INFINITY,
  ): CrashFinding[] {
    const read = new ReadLog(log, this.named);
    return [...read.panics, ...read.unclassified()].flatMap((panic) => {
      const timeUs = read.timeOf(panic.line);
      if (timeUs > untilUs || this.judged.has(read.keyOf(panic))) return [];
      this.judged.add(read.keyOf(panic));
      const situation = situationAt(timeUs);
      const finding = { timeUs, ...judgeCrash(read.incident(panic, timeUs), situation) };
      if (finding.excuse && panic.kind !== 'unclassified') return finding;
      const excuse = read.isHarmless(panic) ? 'harmless-line' : undefined;
      const [said = panic.reason, frame] = panic.complaint ?? [];
      const kind = [
        excuse,
        logLineTemplate(reasonIn(said)),
        frame,
        ...failedFramesOf(finding.crash).map(sourceKeyOf),
      ].join(' ');
      // Many servers check their data as they stop, and exit with 0 whatever they find.
      const failsLastCheck = situation.isStopping && !finding.excuse && frame === undefined && namesDamage(said);
      if (panic.kind === 'unclassified' && !failsLastCheck) {
        // What the run has done to the node may explain it. The program has then merely handled an error.
        const isExplained = finding.excuse !== undefined && finding.excuse !== 'unclassified';
        if (isExplained || this.unclassified.has(kind) || (!excuse && this.unclassified.size >= MOST_UNCLASSIFIED))
          return [];
        this.unclassified.add(kind);
        return { ...finding, excuse: excuse ?? 'unclassified' };
      }
      const times = (this.alike.get(kind) ?? 0) + 1;
      this.alike.set(kind, times);
      return times > MOST_ALIKE ? [] : { ...finding, excuse };
    });
  }

  /** Records a crash, or a note that the checker of crashes counts. */
  report({ timeUs, crash, excuse }: CrashFinding, refused: readonly string[] = []): void {
    const { node, listeners } = this;
    const event = {
      kind: 'crash',
      timeUs: Math.max(0, timeUs),
      node,
      ...crash,
      ...(refused.length > 0 && { refused }),
    } as const;
    if (excuse === undefined) return void listeners.onCrash?.(event);
    const isLine = excuse === 'unclassified' && crash.hasSurvived;
    const what = isLine
      ? `${node} logged what may be a crash`
      : `${node} ${crash.hasSurvived ? 'panicked' : 'stopped'} ${EXCUSED[excuse]}`;
    listeners.onNote(crash.reason === undefined ? what : `${what}: ${crash.reason}`, excuse, event);
  }
}

/** A log without colours and blank lines, and its panics. */
class ReadLog {
  readonly texts: readonly string[];
  readonly panics: readonly Panic[];
  private readonly lines: readonly (Line & { readonly index: number })[];
  /** The lines as the program wrote them, by `index`. */
  private readonly written: readonly string[];

  constructor(
    log: readonly Line[],
    private readonly named: LinePatterns,
  ) {
    const plain = log.map((line, index) => ({ ...line, index, text: plainText(line) }));
    this.written = plain.map(({ text }) => text);
    const hasText = ({ text }: Line): boolean => text.trim() !== '';
    this.lines = unwrapPanics(plain.filter(hasText)).filter(hasText);
    this.texts = this.lines.map(({ text }) => text);
    const panics = findPanics(this.texts);
    const taken = new Set(panics.map(({ line }) => this.lines[line]?.index));
    for (const [line, { index }] of named.fatalLines ? this.lines.entries() : []) {
      const text = this.written[index] ?? '';
      if (taken.has(index) || !matchesAnyPattern(named.fatalLines, text)) continue;
      taken.add(index);
      panics.push({ line, reason: summarizeLogLine(text), kind: 'fatal-line', isNamed: true });
    }
    this.panics = panics.sort((left, right) => left.line - right.line);
  }

  unclassified(): Panic[] {
    return findUnclassified(this.texts, this.panics);
  }

  /** The lines since this time, and those before, without the reports that the process has survived. */
  splitAt(timeUs: Micros): ExitOrPanic['closing'] {
    const lines = this.withoutReports();
    const textsOf = (isLast: boolean) => lines.flatMap((line) => (line.timeUs >= timeUs === isLast ? line.text : []));
    return { last: textsOf(true), earlier: textsOf(false) };
  }

  /** Whether the adapter names its first line, its reason or a function that failed. Later lines may be of other things. */
  isHarmless(panic: Panic): boolean {
    const { harmlessLines } = this.named;
    if (!harmlessLines) return false;
    const frames = panic.complaint
      ? panic.complaint
          .flatMap((line) => sourceFrameOf(line) ?? [])
          .filter(({ isOwn }) => isOwn)
          .slice(0, 1)
      : panic.kind === 'fatal-line'
        ? []
        : failedFramesOf({ log: panicExcerpt(this.texts, panic) });
    const first = this.written[this.lines[panic.line]?.index ?? 0] ?? '';
    return [first, panic.reason, ...frames.map(({ name }) => name)].some((line) =>
      matchesAnyPattern(harmlessLines, line),
    );
  }

  /** Whether only a sanitizer's closing lines follow it. */
  endsWith(panic: Panic): boolean {
    return this.endOf(panic) === this.texts.length;
  }

  private endOf(report: Panic): number {
    let end = report.line + panicExcerpt(this.texts, report).length;
    while (/^(==|SUMMARY: |Exiting$)/.test(this.texts[end] ?? '')) end++;
    return end;
  }

  /** A report that the process has survived must not lend its words to a later end. */
  private withoutReports(): Line[] {
    const reports = this.panics
      .filter(({ kind }) => kind === 'report')
      .map((each) => [each.line, this.endOf(each)] as const);
    return this.lines.filter((_, at) => !reports.some(([from, to]) => from <= at && at < to));
  }

  timeOf(line: number): Micros {
    return this.lines[line]?.timeUs ?? 0;
  }

  firstSince(timeUs: Micros): number {
    return this.lines.findLastIndex((line) => line.timeUs < timeUs) + 1;
  }

  keyOf({ line, kind, reason, complaint = [] }: Panic): string {
    return [this.timeOf(line), kind === 'report' ? reason : this.texts[line], ...complaint].join(' ');
  }

  incident(panic: Panic | undefined, timeUs: Micros): ExitOrPanic {
    const to = panic?.line ?? this.lines.length;
    const fromUs = (panic ? this.timeOf(to) : timeUs) - SHUTDOWN_GRACE_US;
    const earlier = panic ? this.lines.slice(Math.max(0, to - LINES_BEFORE), to) : this.withoutReports();
    const lines = earlier.slice(-LINES_BEFORE).filter((line) => line.timeUs >= fromUs);
    const panics = this.panics.filter(({ line }) => line < to && this.timeOf(line) >= fromUs);
    return {
      panic,
      log: panic ? this.texts : earlier.map(({ text }) => text),
      before: { lines: lines.map(({ text }) => text), panics },
    };
  }
}

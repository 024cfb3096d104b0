import type { TimeLeft } from '../../campaign/runs/estimate.js';
import { printable } from '../../core/kernel/printable.js';
import { formatDuration, type Micros } from '../../core/kernel/units.js';
import { colours } from '../../results/report/terminal-colours.js';
import type { Progress } from '../../run/record/progress.js';

/** Shows the progress of a run. */
export interface ProgressView {
  /** `label` comes first in the line: the number and title of a campaign's run. */
  update(progress: Progress, label?: string): void;
  /** Shows any text in the same way. */
  show(text: string): void;
  /** From now on, each line begins with the time left, and on a terminal with a bar. Undefined ends that. */
  expect(outlook: TimeLeft | undefined): void;
  /** Removes the line. The next update draws it again. */
  clear(): void;
}

/** The stream that a view writes to: `process.stderr`, except in tests. */
export interface ProgressStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

export interface ProgressClock {
  nowMs(): number;
}

const REDRAW_MS = 100;

/** The least time between two progress lines in a log. */
export const PLAIN_LINE_INTERVAL_MS = 10_000;

export const ERASE_LINE = '\r\u001b[2K';

const BAR_COLUMNS = 16;

/** The share of an estimate for which it is counted down. */
const FRESH_SHARE = 0.1;

/** One redrawn line on a terminal; a plain line every `plainLineMs` elsewhere. */
export function progressView(
  stream: ProgressStream,
  time: ProgressClock,
  plainLineMs = PLAIN_LINE_INTERVAL_MS,
): ProgressView {
  return isInteractive(stream) ? liveLine(stream, time) : plainLines(stream, time, plainLineMs);
}

export function isInteractive({ isTTY }: ProgressStream): boolean {
  return isTTY === true && process.env.CI === undefined;
}

function liveLine(stream: ProgressStream, time: ProgressClock): ProgressView {
  let drawnMs = Number.NEGATIVE_INFINITY;
  let start = () => '';
  const draw = (text: () => string, colour: (text: string) => string) => {
    if (time.nowMs() - drawnMs < REDRAW_MS) return;
    drawnMs = time.nowMs();
    // One column stays free: writing in the last one makes some terminals wrap.
    stream.write(`${ERASE_LINE}${colour(cut(start() + text(), (stream.columns ?? 80) - 1))}`);
  };
  return {
    update: (progress, label = '') =>
      draw(() => `${label}${describeProgress(progress)}`, progress.faults.length > 0 ? colours.yellow : colours.dim),
    show: (text) => draw(() => text, colours.dim),
    expect(outlook) {
      start = countdown(outlook, time, (left) => `${bar(left)} ${describeTimeLeft(left.leftMs)} left · `);
    },
    clear: () => void stream.write(ERASE_LINE),
  };
}

function plainLines(stream: ProgressStream, time: ProgressClock, everyMs: number): ProgressView {
  let writtenMs = Number.NEGATIVE_INFINITY;
  let start = () => '';
  const write = (text: () => string) => {
    if (time.nowMs() - writtenMs < everyMs) return;
    writtenMs = time.nowMs();
    stream.write(printable(`${start()}${text()}\n`));
  };
  return {
    update: (progress, label = '') => write(() => `${label}${describeProgress(progress)}`),
    show: (text) => write(() => text),
    expect(outlook) {
      start = countdown(outlook, time, ({ leftMs }) => `${describeTimeLeft(leftMs)} left · `);
    },
    clear() {},
  };
}

/**
 * Counts an estimate down until the next one comes. None may come for long, as while a failure is shrunk. The error of
 * an estimate then grows against what is left of it, so it is dropped.
 */
function countdown(outlook: TimeLeft | undefined, time: ProgressClock, show: (left: TimeLeft) => string): () => string {
  const { spentMs = 0, leftMs = 0 } = outlook ?? {};
  const fromMs = time.nowMs();
  return () => {
    const passedMs = time.nowMs() - fromMs;
    const isShown = passedMs < leftMs * FRESH_SHARE;
    return isShown ? show({ spentMs: spentMs + passedMs, leftMs: leftMs - passedMs }) : '';
  };
}

/** A line that may be repeated later, when its time left would be out of date. */
export function withoutTimeLeft(line: string): string {
  return line.replace(/([█░]+ )?(\d+ (s|min|h) )+left · /, '');
}

function bar({ spentMs, leftMs }: TimeLeft): string {
  const full = Math.floor((BAR_COLUMNS * spentMs) / Math.max(1, spentMs + leftMs));
  return `${'█'.repeat(full)}${'░'.repeat(BAR_COLUMNS - full)}`;
}

/** Formats the time left, rounded because it is an estimate: "40 s", "7 min", "2 h 10 min". */
export function describeTimeLeft(ms: number): string {
  if (ms < 100_000) return `${ms < 20_000 ? Math.ceil(ms / 1000) : 5 * Math.round(ms / 5000)} s`;
  const minutes = Math.round(ms / 60_000);
  return minutes < 100 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** Formats the progress line: "load 12 s of 60 s · 2401 ok, 12 failed, 3 unknown · partition, kill · leader n3". */
export function describeProgress(progress: Progress): string {
  const parts = [describeTime(progress)];
  if (progress.ok + progress.fail + progress.info > 0) {
    parts.push(`${progress.ok} ok, ${progress.fail} failed, ${progress.info} unknown`);
  }
  if (progress.faults.length > 0) parts.push(progress.faults.join(', '));
  if (progress.leader !== undefined) parts.push(`${progress.leader.word} ${progress.leader.node}`);
  if (progress.text !== undefined) parts.push(progress.text);
  return parts.join(' · ');
}

/**
 * Describes the phase and its time. Only the load phase has a planned length, and it may overrun that while a fault or
 * an operation is still in progress.
 */
function describeTime({ phase, elapsedUs, totalUs, steps }: Progress): string {
  if (totalUs === 0 || elapsedUs === 0) return phase;
  if (phase !== 'load') return `${phase} at ${seconds(elapsedUs)}`;
  if (steps) return `load ${seconds(elapsedUs)}, step ${steps.begun} of ${steps.of}`;
  const total = totalUs < 1_000_000 ? formatDuration(totalUs) : seconds(totalUs);
  if (elapsedUs <= totalUs) return `load ${seconds(elapsedUs)} of ${total}`;
  return `load is ending, ${formatDuration(elapsedUs - totalUs)} after its time limit`;
}

function seconds(micros: Micros): string {
  return micros < 120_000_000 ? `${Math.floor(micros / 1_000_000)} s` : formatDuration(micros);
}

function cut(text: string, width: number): string {
  const oneLine = printable(text.replaceAll(/\s+/g, ' '));
  return oneLine.length <= width ? oneLine : `${oneLine.slice(0, Math.max(0, width - 1))}…`;
}

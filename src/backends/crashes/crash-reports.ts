import type { CrashCause, CrashEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import { findPanics, type Panic, uncaughtInPython } from './find-panics.js';
import { type LogLine, plainText } from './log-line.js';

const LINES_SHOWN = 16;
/** A panic gives its reason within this many lines of its start. */
const REASON_LINES = 3;
/** The most panics reported for one server: it may panic at each request, always for the same reason. */
const MAX_PANICS = 10;

/** Exit codes after signals that come from other processes: SIGHUP, SIGINT, SIGQUIT, SIGKILL, SIGTERM. */
const SENT_BY_OTHERS: ReadonlySet<number> = new Set([129, 130, 131, 137, 143]);

/** Messages of runtimes that ran out of memory or disk space. */
const OUT_OF_RESOURCES: readonly (readonly [CrashCause, RegExp])[] = [
  ['no-memory', /\b(out of memory|OutOfMemoryError|cannot allocate memory|std::bad_alloc|insufficient memory)\b/i],
  ['no-memory', /^memory allocation of \d+ bytes failed/],
  ['no-space', /\b(no space left on device|disk quota exceeded|ENOSPC)\b/i],
];

/** A process exit that neither a fault nor the run's shutdown caused. */
export interface UnexpectedExit {
  readonly exitCode: number;
  /** Whether the kernel killed a process of the container because memory ran out. */
  readonly outOfMemory: boolean;
  /**
   * When the harness asked the engine to start the process, in milliseconds of the harness's wall clock. The engine's
   * own start time is not used, because the engine records it too late.
   */
  readonly startedMs: number;
  /** Time of the end, in milliseconds of the engine's wall clock. */
  readonly endedMs: number;
}

/** Facts about an exit that neither the engine's answer nor the log contains. */
interface Circumstances {
  /** Whether another program made the engine send a signal to the process. */
  readonly wasSignalled: boolean;
  /** Whether the server has answered at least once since the cluster was started. */
  readonly hasAnswered: boolean;
}

/** An interval of the engine's wall clock. */
interface Explained {
  readonly fromMs: number;
  readonly toMs: number;
  /** Whether it explains only lines at the level `fatal`, and no other panic. Default: false. */
  readonly isOnlyFatal?: boolean;
}

/** Reports servers that ended or panicked by themselves, with excerpts of their logs. */
export class CrashReports {
  /**
   * By node, the intervals (in engine time) in which panics are not reported: the lifetimes of processes whose exit was
   * already reported, periods of disk faults, and the time after a refusal to join.
   */
  private readonly explained = new Map<NodeId, Explained[]>();

  constructor(
    private readonly options: {
      readonly clock: Clock;
      /** How far the engine's wall clock is ahead of the harness's. */
      readonly engineAheadMs: number;
      readonly onCrash: (event: CrashEvent) => void;
    },
  ) {}

  /** Reports a process that ended although no fault had ended it. */
  ended(node: NodeId, end: UnexpectedExit, log: readonly LogLine[], known: Circumstances): void {
    const { endedMs } = end;
    const fromMs = end.startedMs + this.options.engineAheadMs;
    const own = log.filter(({ wallMs }) => wallMs >= fromMs);
    const texts = own.map(plainText);
    const panic = findPanics(texts).at(-1);
    const lines = excerpt(texts, panic?.line);
    const reason = panic?.reason ?? uncaughtInPython(texts);
    const toMs = Math.max(endedMs, own.at(-1)?.wallMs ?? 0);
    this.leaveOut(node, { fromMs, toMs });
    this.options.onCrash({
      kind: 'crash',
      timeUs: this.onAxis(endedMs),
      node,
      cause: causeOf(end, panic, lines, known),
      exitCode: end.exitCode,
      ...(reason !== undefined && { reason }),
      log: lines,
    });
  }

  /**
   * Ignores a node's panics between two times of the harness's wall clock. Use it while a fault damages the node's
   * disk, when a panic is a correct reaction.
   */
  expected(node: NodeId, fromMs: number, toMs: number): void {
    const { engineAheadMs } = this.options;
    this.leaveOut(node, { fromMs: fromMs + engineAheadMs, toMs: toMs + engineAheadMs });
  }

  /** Ignores the fatal lines of a server that refuses to join, from this time of the harness's wall clock on. */
  refused(node: NodeId, fromMs: number): void {
    this.leaveOut(node, { fromMs: fromMs + this.options.engineAheadMs, toMs: Infinity, isOnlyFatal: true });
  }

  /**
   * Searches a server's whole log for panics without a reported exit: either the server survived the panic, or the run
   * stopped it before it exited.
   *
   * @param stoppingUs time at which the run began to stop its servers
   */
  examine(node: NodeId, log: readonly LogLine[], stoppingUs: Micros): void {
    const texts = log.map(plainText);
    let found = 0;
    for (const { line, reason, isFatalLevel } of findPanics(texts)) {
      const wallMs = log[line]?.wallMs ?? 0;
      const timeUs = this.onAxis(wallMs);
      const explains = ({ fromMs, toMs, isOnlyFatal }: Explained) =>
        fromMs <= wallMs && wallMs <= toMs && (isFatalLevel || !isOnlyFatal);
      if (this.explained.get(node)?.some(explains)) continue;
      if (isFatalLevel && timeUs >= stoppingUs) continue;
      if (++found > MAX_PANICS) return;
      const lines = excerpt(texts, line);
      const lack = missingResource(lines.slice(0, REASON_LINES));
      this.options.onCrash({ kind: 'crash', timeUs, node, cause: lack ?? 'panic', reason, log: lines });
    }
  }

  private leaveOut(node: NodeId, interval: Explained): void {
    this.explained.set(node, [...(this.explained.get(node) ?? []), interval]);
  }

  private onAxis(engineWallMs: number): Micros {
    const { clock, engineAheadMs } = this.options;
    const agoMs = clock.wallMs() + engineAheadMs - engineWallMs;
    return Math.max(0, clock.nowUs() - Math.max(0, usFromMs(agoMs)));
  }
}

function causeOf(
  { exitCode, outOfMemory }: UnexpectedExit,
  panic: Panic | undefined,
  lines: readonly string[],
  { wasSignalled, hasAnswered }: Circumstances,
): CrashCause {
  const hasPanicked = panic?.isFatalLevel === false;
  const lack = outOfMemory ? 'no-memory' : missingResource(hasPanicked ? lines.slice(0, REASON_LINES) : lines);
  if (lack || hasPanicked) return lack ?? 'exit';
  if (wasSignalled || SENT_BY_OTHERS.has(exitCode)) return 'killed';
  return hasAnswered ? 'exit' : 'never-ready';
}

function missingResource(lines: readonly string[]): CrashCause | undefined {
  return OUT_OF_RESOURCES.find(([, said]) => lines.some((line) => said.test(line)))?.[0];
}

/** The lines from the panic on, or the last lines if there was none. */
function excerpt(lines: readonly string[], from: number | undefined): string[] {
  const start = from ?? Math.max(0, lines.length - LINES_SHOWN);
  return lines.slice(start, start + LINES_SHOWN).filter((line) => line.trim() !== '');
}

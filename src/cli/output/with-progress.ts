import { printable } from '../../core/kernel/printable.js';
import { watchBuilds } from '../../core/modules/builds.js';
import type { Session } from '../session.js';
import { Heartbeat } from './heartbeat.js';
import {
  ERASE_LINE,
  isInteractive,
  PLAIN_LINE_INTERVAL_MS,
  type ProgressView,
  progressView,
  withoutTimeLeft,
} from './progress.js';

/**
 * The longest time without output before the heartbeat prints a line. `first` applies before a command's first output,
 * `plain` in a log, and `live` on a terminal.
 */
const QUIET_MS = { first: 1000, plain: PLAIN_LINE_INTERVAL_MS + 500, live: 1000 } as const;

/** Room for what the heartbeat adds to a line. */
const ADDED_COLUMNS = ' (for 100 s)'.length;

/**
 * Runs `work` with a progress view on stderr, and clears the view at the end. Ctrl-C aborts the signal.
 *
 * @param doing is shown until `work` shows something else
 */
export function withProgress<T>(
  session: Session,
  work: (signal: AbortSignal, view: ProgressView) => Promise<T>,
  doing = 'starting',
): Promise<T> {
  return showingProgress(session, doing, (view) => session.interruptible((signal) => work(signal, view)));
}

/** For work that is usually quick, and needs no cleanup. A log gets its first line only after ten seconds. */
export function withProgressIfSlow<T>(
  session: Session,
  doing: string,
  work: (view: ProgressView) => Promise<T>,
): Promise<T> {
  session.progressWrittenMs = Date.now();
  return showingProgress(session, doing, work);
}

/** Like {@link withProgress}, but it does not catch Ctrl-C. Use it for work that needs no cleanup. */
export async function showingProgress<T>(
  session: Session,
  doing: string,
  work: (view: ProgressView) => Promise<T>,
): Promise<T> {
  const { stderr } = process;
  const live = isInteractive(stderr);
  const quietMs = live ? QUIET_MS.live : QUIET_MS.plain;
  const start = live ? ERASE_LINE : '';
  const firstMs = session.hasNoted || session.progressWrittenMs > 0 ? quietMs : QUIET_MS.first;
  let latest = start + doing;
  const heartbeat = new Heartbeat({ file: stderr.fd, end: live ? '' : '\n' }, latest, quietMs, firstMs);
  const writtenMs = () => Math.max(session.progressWrittenMs, heartbeat.writtenMs);
  const builds: string[] = [];
  const steps = new Map<string, string>();
  const waitingLine = (): string => {
    const [build] = builds;
    if (build === undefined) return latest;
    const text = steps.has(build) ? `${build}: ${steps.get(build)}` : build;
    return start + printable(live ? text.slice(0, stream.columns - 1) : text);
  };
  const stream = {
    isTTY: stderr.isTTY,
    get columns() {
      return (stderr.columns || 80) - ADDED_COLUMNS;
    },
    write(text: string): void {
      if (text !== ERASE_LINE) {
        latest = withoutTimeLeft(text.trimEnd());
        if (!live && Date.now() - writtenMs() < PLAIN_LINE_INTERVAL_MS) {
          heartbeat.replace(waitingLine());
          return;
        }
        heartbeat.beat(waitingLine(), quietMs);
      }
      stderr.write(text);
    },
  };
  // The stream limits the lines of a log itself, because those of the heartbeat count too.
  const view = progressView(stream, { nowMs: () => performance.now() }, 0);
  const stopWatching = watchBuilds((build) => {
    if (build.step !== undefined) steps.set(build.doing, build.step);
    else if (!build.isOver) builds.push(build.doing);
    else if (builds.includes(build.doing)) builds.splice(builds.indexOf(build.doing), 1);
    heartbeat.replace(waitingLine());
  });
  session.beforeInterruptNote(view.clear);
  try {
    return await work(view);
  } finally {
    stopWatching();
    heartbeat.stop();
    session.progressWrittenMs = writtenMs();
    view.clear();
    session.beforeInterruptNote(undefined);
  }
}

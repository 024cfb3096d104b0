import type { Session } from '../session.js';
import { Heartbeat } from './heartbeat.js';
import { ERASE_LINE, isLive, type ProgressView, progressView, withoutTimeLeft } from './progress.js';

/**
 * The longest time without output before the heartbeat prints a line. `first` applies before a command's first output,
 * `plain` in a log, and `live` on a terminal.
 */
const QUIET_MS = { first: 1000, plain: 4500, live: 1000 } as const;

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

/** Like {@link withProgress}, but it does not catch Ctrl-C. Use it for work that needs no cleanup. */
export async function showingProgress<T>(
  session: Session,
  doing: string,
  work: (view: ProgressView) => Promise<T>,
): Promise<T> {
  const { stderr } = process;
  const live = isLive(stderr);
  const quietMs = live ? QUIET_MS.live : QUIET_MS.plain;
  const start = live ? ERASE_LINE : '';
  const firstMs = session.hasNoted ? quietMs : QUIET_MS.first;
  const heartbeat = new Heartbeat({ file: stderr.fd, end: live ? '' : '\n' }, start + doing, firstMs);
  const stream = {
    isTTY: stderr.isTTY,
    get columns() {
      return (stderr.columns || 80) - ADDED_COLUMNS;
    },
    write(text: string) {
      if (text !== ERASE_LINE) heartbeat.beat(withoutTimeLeft(text.trimEnd()), quietMs);
      stderr.write(text);
    },
  };
  const view = progressView(stream, { nowMs: () => performance.now() });
  session.beforeInterruptNote(view.clear);
  try {
    return await work(view);
  } finally {
    heartbeat.stop();
    view.clear();
    session.beforeInterruptNote(undefined);
  }
}

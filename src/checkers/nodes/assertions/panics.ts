import type { MarkReason } from '../../../core/contracts/marks.js';
import type { AssertionEvent } from '../../../core/history/assertions.js';
import { signalOf } from '../../../core/history/crash-words.js';
import type { CrashEvent } from '../../../core/history/events.js';
import { isRuntimeError } from '../../../core/history/runtime-errors.js';

/** How long a process may take to end after its assertion. One that says nothing must end at once. */
const ENDS_WITHIN_US = { withWords: 2_000_000, without: 50_000 } as const;

/** A real backend may learn of the assertion this much later than of the panic. */
const LATE_US = 200_000;

/** The panic may stand this many lines below the assertion, whose details take some. */
const LINES_BELOW = 20;

/** The broken assertion because of which a process has panicked or ended, if there is one. */
export function assertionBehind(crash: CrashEvent, broken: readonly AssertionEvent[]): AssertionEvent | undefined {
  // No program chooses to end so, whatever it has said before.
  if (/SEGV|BUS|FPE/.test(signalOf(crash) ?? '')) return undefined;
  return broken.findLast((assertion) => {
    const sinceUs = crash.timeUs - assertion.timeUs;
    if (assertion.node !== crash.node || sinceUs < -LATE_US) return false;
    const isSoon = sinceUs <= ENDS_WITHIN_US.withWords;
    // The lines below an excused assertion handle the error, and may have a bug of their own.
    if (assertion.excuse) return isSoon && repeatsMessage(crash, assertion) && !isRuntimeError(crash.reason ?? '');
    // An SDK reports only the first failure in a process, which may panic at each.
    if (repeatsMessage(crash, assertion)) return true;
    return (isWordless(crash) && sinceUs <= ENDS_WITHIN_US.without) || (isSoon && namesPlace(crash, assertion));
  });
}

/** The mark of a crash that belongs to a broken assertion. It shares that assertion's excuse. */
export function markByAssertion(crash: CrashEvent, broken: readonly AssertionEvent[]): MarkReason | undefined {
  const assertion = assertionBehind(crash, broken);
  return assertion && (assertion.excuse ?? 'broken-assertion');
}

function repeatsMessage({ reason, log }: CrashEvent, { message }: AssertionEvent): boolean {
  // A single word may be there by chance.
  return /\S\s+\S/.test(message) && [reason ?? '', log.at(-1) ?? ''].some((line) => line.includes(message));
}

/** Whether a frame of its stack is at the assertion: `raft.go:12`, or `"/src/raft.py", line 12`. */
function namesPlace({ reason = '', log }: CrashEvent, { file, line }: AssertionEvent): boolean {
  if (file === undefined || line === undefined) return false;
  const name = file.split(/[/\\]/).at(-1);
  const frames = [reason, ...log].flatMap((text) => [...text.matchAll(/([\w.+-]+)(?::|", line )(\d+)/g)]);
  return frames.some(
    ([, each, number]) => each === name && Number(number) >= line && Number(number) <= line + LINES_BELOW,
  );
}

/** An exit, `abort()` or a trap. */
function isWordless({ reason }: CrashEvent): boolean {
  return reason === undefined || /^it (aborted|trapped: unreachable|was killed by SIG\w+)$/.test(reason);
}

import type { CrashEvent } from '../../../../core/history/events.js';
import { findPanics, uncaughtInPython } from '../../../crashes/find-panics.js';
import type { Ending } from './guest-process.js';

const LINES_SHOWN = 16;

/**
 * What a crash event says of a guest that ended by itself.
 *
 * @param log the last lines of that process
 * @param hasServed whether any process of the node has been of use. If not, it was most likely started wrongly.
 */
export function crashOf(
  ending: Exclude<Ending, { kind: 'unsupported' }>,
  log: readonly string[],
  hasServed: boolean,
): Omit<CrashEvent, 'kind' | 'timeUs' | 'node'> {
  const panic = findPanics(log).at(-1);
  const said = panic?.reason ?? uncaughtInPython(log);
  const lines = panic ? log.slice(panic.line, panic.line + LINES_SHOWN) : log.slice(-LINES_SHOWN);
  if (ending.kind === 'crashed') {
    const { reason, stack, sampledStack } = ending;
    const told = { log: [...lines, reason, ...stack], ...(sampledStack && { sampledStack }) };
    if (said === undefined) return { cause: 'crash', reason: `it ${reason}`, ...told };
    return { cause: 'panic', reason: said, ...told };
  }
  const cause = hasServed || panic?.isFatalLevel === false ? 'exit' : 'never-ready';
  return { cause, exitCode: ending.code, ...(said !== undefined && { reason: said }), log: lines };
}

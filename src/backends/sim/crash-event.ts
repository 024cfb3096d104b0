import type { CrashEvent } from '../../core/history/events.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { framesOf } from '../../core/kernel/thrown.js';
import type { Micros } from '../../core/kernel/units.js';

/**
 * The event for an error that a protocol threw. Folders are stripped from its stack, so that a seed gives the same
 * bytes on every machine.
 */
export function crashEvent(timeUs: Micros, node: NodeId, error: Error): CrashEvent {
  // Do not blame the protocol for a `no-space` error: the host also writes the trace, and the disk for the trace may be
  // full.
  const cause = error instanceof AssayError && error.code === 'no-space' ? 'no-space' : 'panic';
  const log = [`${error.name}: ${error.message}`, ...ownFrames(error)];
  return { kind: 'crash', timeUs, node, cause, reason: error.message, log };
}

const HOST_FILES = /[/\\](node[/\\]host|backends[/\\]sim[/\\](hosted-nodes|process-protocol))\.[jt]s:/;

/** The stack's frames in the protocol, without the host's. */
function ownFrames(error: Error): string[] {
  const frames = framesOf(error);
  const host = frames.findIndex((frame) => HOST_FILES.test(frame));
  const withoutFolder = (frame: string) =>
    /[( ]node:/.test(frame) ? frame : frame.replace(/(file:\/\/)?[/\\].*[/\\]/, '');
  return frames.slice(0, host < 0 ? undefined : host).map(withoutFolder);
}

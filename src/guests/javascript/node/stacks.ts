import { fileURLToPath } from 'node:url';
import type { CodeFile } from '../code.js';

const FRAMES_SHOWN = 16;

/**
 * Formats stacks with only the guest's own frames. Assay's frames would contain host paths, and Node's frames differ
 * between its versions.
 *
 * @param fileAt the program's file at a path
 */
export function stackFormatter(
  fileAt: (path: string) => CodeFile | undefined,
): (error: Error, frames: NodeJS.CallSite[]) => string {
  const linesOf = (frame: NodeJS.CallSite) => {
    const name = frame.getFileName() ?? '';
    const file = fileAt(name.startsWith('file:') ? fileURLToPath(name) : name);
    if (!file) return [];
    const line = file.lines?.[(frame.getLineNumber() ?? 0) - 1];
    return [`    at ${line === undefined ? frame : String(frame).replace(/:\d+:\d+(\)?)$/, `:${line}$1`)}`];
  };
  return (error, frames) => [Error.prototype.toString.call(error), ...frames.flatMap(linesOf)].join('\n');
}

export function framesOf(thrown: unknown): string[] {
  return framesIn(thrown instanceof Error ? String(thrown.stack) : '');
}

export function framesIn(stack: string): string[] {
  return stack
    .split('\n')
    .filter((line) => line.startsWith('    at '))
    .slice(0, FRAMES_SHOWN);
}

import { basename } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { plainText } from '../crashes/log-line.js';
import type { RestartableNode } from './restartable-node.js';

const LINES_SHOWN = 16;
const LINE_LENGTH_SHOWN = 500;

/**
 * The error for a node whose first process did not become ready. Call it when that process has ended.
 *
 * @param detail what went wrong, as its start reported it
 */
export function notReadyError(machine: RestartableNode, detail: string): AssayError {
  const { id, findings, ports } = machine;
  const what = detail.startsWith(`${id} `) || detail.startsWith(`${id}:`) ? detail : `${id} ${detail}`;
  const log = ports.log
    .lines()
    .slice(-2 * LINES_SHOWN)
    .map(({ text }) => plainText({ text: text.slice(0, LINE_LENGTH_SHOWN) }))
    .filter((text) => text.trim() !== '')
    .slice(-LINES_SHOWN);
  const lines = [
    `The cluster did not come up: ${what}`,
    ...findings.map(({ text }) => `${text}.`),
    ...(log.length > 0 ? [`The last lines of ${id}'s log:`, ...log] : [`${id} wrote nothing to its stderr.`]),
  ];
  return new AssayError('not-ready', lines.join('\n'), likelyCause(machine, log));
}

function likelyCause(
  { id, lastEnd, findings, hasWritten, ports: { command } }: RestartableNode,
  log: readonly string[],
): string {
  if (log.some((line) => line.includes('/dev/stdout') && /no such device or address|ENXIO/i.test(line))) {
    return 'Write to stdout without opening /dev/stdout. Here stdout is a socket, which cannot be opened by its path.';
  }
  if (lastEnd?.exitCode !== undefined) {
    return (
      `A node must run until it is killed. It starts in an empty folder of its own, so it cannot find other files by ` +
      `relative paths. Try ${command.name} by hand.`
    );
  }
  if (lastEnd?.unfinished) {
    return `${id} wrote ${JSON.stringify(lastEnd.unfinished)} and no line break. End each message with a line break.`;
  }
  if (findings.some(({ kind }) => kind === 'unread')) return 'A node must read its messages from stdin, line by line.';
  if (hasWritten) return 'Write only messages to stdout, and everything else to stderr.';
  const isPython = [command.binary, command.file, ...command.args].some((path) =>
    /^(python|pypy)|\.py$/.test(basename(path)),
  );
  return isPython
    ? `${id} wrote nothing to its stdout. Python buffers stdout when it is a pipe: use print(…, flush=True).`
    : `${id} wrote nothing to its stdout. Most languages buffer stdout when it is a pipe: flush it after each line.`;
}

import { readSync } from 'node:fs';
import { isatty } from 'node:tty';
import { IN_CONTAINER_VARIABLE } from '../backends/docker/relaunch/view.js';
import { AssayError } from '../core/kernel/errors.js';
import { isShell, type Terminal } from '../run/diagnosis/debug/exec.js';
import type { Session } from './session.js';

const STDIN = 0;
const POLL_MS = 20;

/**
 * This process's streams, for `assay debug --exec`.
 *
 * @throws AssayError `unsupported` for a shell, if Assay has restarted in a container
 */
export function execTerminal(words: readonly string[], session: Session): Terminal {
  if (process.env[IN_CONTAINER_VARIABLE] && isShell(words)) {
    const wayOut = "Pass the commands as one quoted argument: --exec n1 'cd data; ls -l'.";
    throw new AssayError(
      'unsupported',
      "an interactive shell is not possible, because your input does not reach Assay's container",
      wayOut,
    );
  }
  let hasRead = false;
  return {
    write: (bytes) => void process.stdout.write(Buffer.from(bytes)),
    note: (text) => session.note(text),
    onExit(code) {
      session.exitCode = code;
    },
    read(prompt) {
      const isFirst = !hasRead;
      hasRead = true;
      if (!isatty(STDIN)) return isFirst ? readScript() : undefined;
      if (isFirst)
        session.note(
          'Type one command per line. Commands have no terminal, and simulated time passes only while a command runs. Ctrl-D exits.',
        );
      process.stderr.write(prompt);
      const line = readSome();
      if (line.length === 0) session.note('');
      return line.length === 0 ? undefined : line.toString();
    },
  };
}

/** A script is one command, so that its loops may span lines. */
function readScript(): string {
  const pieces: Buffer[] = [];
  for (let piece = readSome(); piece.length > 0; piece = readSome()) pieces.push(piece);
  return Buffer.concat(pieces).toString();
}

/** Blocks, even if stdin does not. A terminal gives one line. Empty at the end. */
function readSome(): Buffer {
  const buffer = Buffer.alloc(2 ** 16);
  for (;;) {
    try {
      return buffer.subarray(0, readSync(STDIN, buffer));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
    }
  }
}

import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { findInPath } from '../../../backends/process/command.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import { originalOf } from '../../../core/ports/traitors.js';
import { isFile } from '../../../core/reading/files.js';
import { SHARED_MEMORY_FOLDER } from '../../../guests/boot.js';
import { GuestNode } from '../../../guests/hosting/guest-node.js';
import { type DebugTool, linuxProcessOf, type ReplayedCluster, type RunNodesOnly } from './debug-tool.js';

/** The virtual time after which a command is given up. */
const MOST_US: Micros = 60_000_000;

const NOT_FOUND = 127;

const STATE = `${SHARED_MEMORY_FOLDER}/.assay-shell`;

/** Runs the line `$1` with the folder and the exported variables that the line before has left. */
const ONE_LINE = `if [ -f ${STATE} ]; then . ${STATE}; cd "$PWD"; else PATH=$PATH:${SHARED_MEMORY_FOLDER}; fi; trap 'export PWD; export -p >${STATE}' EXIT; eval "$1"`;

/** The words of a shell's line that may name a program. */
const COMMAND_WORDS = /(?<=(?:^|[|;&(`]|\b(?:do|then|else)\s)\s*(?:\w+=\S*\s+)*)\w[\w.+-]*/gm;

/** The user's side of a command. */
export interface Terminal {
  /** Receives stdout and stderr. */
  write(bytes: Uint8Array): void;
  note(text: string): void;
  /** Blocks until the user gives the next command of a shell. Undefined at the end of the input. */
  read(prompt: string): string | undefined;
  onExit(code: number): void;
}

/**
 * `--exec`: runs a command on a node, beside its server. The nodes go on while it runs, without clients and new faults.
 * A program there has no terminal, so a shell gets its commands one by one, and time stands still in between.
 */
export function execTool(id: string, words: readonly string[], terminal: Terminal): DebugTool {
  const nodeIn = (replay: ReplayedCluster, name = id): GuestNode => {
    const node = replay.node(name, '--exec');
    if (node instanceof GuestNode && (!node.guest || linuxProcessOf(node))) return node;
    throw new AssayError(
      'unsupported',
      `--exec needs a Linux program, and ${id} does not run one`,
      "To read the node's files instead, use --files DIR.",
    );
  };
  return {
    onStart: (replay) => nodeIn(replay, originalOf(id)),
    onProcess: (node, replay) => node.id === id && nodeIn(replay),
    atLast(runAlone, replay) {
      const node = nodeIn(replay);
      if (node.isPaused) terminal.note(`${id} is paused at this moment. It resumes for the command.`);
      node.resume();
      /** Returns the name under which the node has the program, if it could run it. */
      const run = (program: string, ...args: string[]): string | undefined => {
        let ended = execute(node, [program, ...args], runAlone, terminal);
        const brought = ended.isMissing ? bring(program, node) : undefined;
        if (brought) ended = execute(node, [brought, ...args], runAlone, terminal);
        const why = brought
          ? "the node lacks the program's loader or interpreter. Use a static build"
          : 'neither the node nor this machine has that program';
        if (ended.isMissing) terminal.note(`${id} cannot run ${program}: ${why}.`);
        terminal.onExit(ended.code);
        return ended.isMissing ? undefined : (brought ?? program);
      };
      const [first = 'sh', ...rest] = words;
      const isLine = rest.length === 0 && /\s/.test(first) && !isFile(first);
      if (!isLine && !isShell(words)) return void run(first, ...rest);
      // The shell is tried first, because a line may end as silently as a missing program does.
      const shell = run(isLine ? 'sh' : first, '-c', ':');
      if (shell === undefined) return;
      const runLine = (line: string): number => {
        for (const [word] of line.matchAll(COMMAND_WORDS)) bring(word, node);
        return execute(node, [shell, '-c', ONE_LINE, 'sh', line], runAlone, terminal).code;
      };
      terminal.onExit(
        isLine ? runLine(first) : runEach(() => terminal.read(`${id} at ${showTime(replay.nowUs)}$ `), runLine),
      );
    },
  };
}

/** Runs the user's lines up to `exit` or the end of the input, and returns the shell's exit code. */
function runEach(read: () => string | undefined, runLine: (line: string) => number): number {
  let code = 0;
  for (let line = read(); line !== undefined; line = read()) {
    const exit = /^exit(?: +(\d+))?$/.exec(line.trim());
    if (exit) return Number(exit[1] ?? code) % 256;
    if (line.trim() !== '') code = runLine(line);
  }
  return code;
}

/** Whether the command is a shell that would read its commands from the user. */
export function isShell([first, ...rest]: readonly string[]): boolean {
  return first === undefined || (/(^|\/)(ba|da|a)?sh$/.test(first) && rest.every((word) => word === '-i'));
}

/** @throws AssayError if the node is down, or the command does not end */
function execute(
  node: GuestNode,
  args: readonly string[],
  runAlone: RunNodesOnly,
  terminal: Terminal,
): { code: number; isMissing: boolean } {
  const { id, incarnation } = node;
  const isUp = (): boolean => node.alive && node.incarnation === incarnation;
  let code: number | undefined;
  let isSilent = true;
  node.spawn({
    args,
    onOutput(_, bytes) {
      isSilent = false;
      terminal.write(bytes);
    },
    onEnd(exitCode) {
      code = exitCode;
    },
  });
  const wasUp = isUp();
  runAlone(() => code !== undefined || !isUp(), MOST_US);
  if (code !== undefined) return { code, isMissing: code === NOT_FOUND && isSilent };
  if (isUp()) {
    const message = `the command on ${id} did not end within ${MOST_US / 1e6} s of virtual time`;
    throw new AssayError('bad-argument', message, 'Limit how long the command runs, as with `timeout 5 COMMAND`.');
  }
  throw new AssayError(
    'bad-argument',
    `--exec needs a running node, but the process of ${id} ${wasUp ? 'ended before the command did' : 'is down at this moment'}`,
    'Choose another node or another --at, or read its files with --files DIR.',
  );
}

/** Copies the program that the user's own shell would run to the node, and returns its path there. */
function bring(word: string, node: GuestNode): string | undefined {
  const file = word.includes('/') ? word : findInPath(word);
  if (file === undefined || !isFile(file)) return undefined;
  return linuxProcessOf(node)?.mirror.addProgram(basename(word), readFileSync(file));
}

import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync } from 'node:fs';
import type { Program } from '../../core/contracts/program.js';
import type { TurnEndReason } from '../guest.js';
import { type Pipes, readNow, takePipes, writeNow } from './pipes.js';
import { StepLimiter } from './watch.js';

/**
 * The shell script that wraps a child. It runs its arguments and prints their exit code, because Node would learn that
 * code only in its event loop. It also kills the whole process group when descriptor 3 closes, which happens however
 * the harness ends.
 */
const SHELL = `ulimit -c 0; (trap '' ABRT; read -r _ <&3; kill -9 0) <&- >&- 2>&- & "$@" 3<&-; printf '\\n{"exited":%d}\\n' $?`;

/** The interval for polling the pipes backs off from `first` to `last`. */
const PAUSE_MS = { first: 0.02, last: 20 } as const;
const SLEEPER = new Int32Array(new SharedArrayBuffer(4));

/** How long an aborted child gets to write its stack, and how many lines of it are shown. */
const ABORT = { waitMs: 5000, lines: 30 } as const;

/** A line with which a child ends its step. */
const LAST_LINE = /(?:^|\n)[^\S\n]*\{\s*"(?:idle|wake_us|exited)"\s*:[^\n]*\n\s*$/;
const LAST_LINE_LENGTH = 300;

/** What a child wrote during one step. */
export interface StepOutput {
  readonly stdout: string;
  readonly stderr: Buffer;
  /** Present if the step did not end properly. */
  readonly halt?: TurnEndReason;
}

/** A real process that works only while the simulator waits for it. */
export class Child {
  private readonly pipes: Pipes = takePipes();
  private readonly shell: ChildProcess;

  constructor({ file, args }: Program, env: Readonly<Record<string, string>>) {
    this.shell = spawn('/bin/sh', ['-c', SHELL, 'sh', file, ...args], {
      env: { ...process.env, ...env },
      stdio: [...this.pipes.childs, 'pipe'],
      detached: true,
    });
    // Ignored here: the next step finds the pipes closed and reports that.
    this.shell.on('error', () => {});
    for (const descriptor of this.pipes.childs) closeSync(descriptor);
  }

  /** Writes a line, and waits until the child is idle. */
  step(line: string): StepOutput {
    const [stdin, stdout, stderr] = this.pipes.ours;
    const written = { stdout: [] as Buffer[], stderr: [] as Buffer[], bytes: 0 };
    const end = (halt?: TurnEndReason): StepOutput => ({
      stdout: Buffer.concat(written.stdout).toString(),
      stderr: Buffer.concat([...written.stderr, readNow(stderr) ?? Buffer.alloc(0)]),
      ...(halt && { halt }),
    });
    const watch = new StepLimiter(this.shell.pid);
    let unsent: Buffer = Buffer.from(`${line}\n`);
    let tail = '';
    for (let pauseMs: number = PAUSE_MS.first; ; pauseMs = Math.min(PAUSE_MS.last, 1.5 * pauseMs)) {
      if (unsent.length > 0) unsent = writeNow(stdin, unsent);
      const output = readNow(stdout);
      if (output?.length === 0) return end({ kind: 'crashed', reason: 'was killed from outside', stack: [] });
      if (output) {
        written.stdout.push(output);
        tail = `${tail}${output.toString('latin1', Math.max(0, output.length - LAST_LINE_LENGTH))}`.slice(
          -LAST_LINE_LENGTH,
        );
        if (LAST_LINE.test(tail)) return end();
      }
      const logged = readNow(stderr);
      if (logged) written.stderr.push(logged);
      written.bytes += (output?.length ?? 0) + (logged?.length ?? 0);
      const halt = watch.overstep(written.bytes);
      if (halt?.kind === 'spun') return { ...end(), halt: { ...halt, stack: this.abort(line) } };
      if (halt) return end(halt);
      if (output || logged?.length) pauseMs = PAUSE_MS.first;
      else Atomics.wait(SLEEPER, 0, 0, pauseMs);
    }
  }

  /**
   * Sends SIGABRT, on which Python and Go print their stack. For other runtimes, the last input shows where the child
   * is stuck.
   */
  private abort(input: string): string[] {
    const [, stdout, stderr] = this.pipes.ours;
    const written: Buffer[] = [];
    this.signal('SIGABRT');
    for (const endMs = performance.now() + ABORT.waitMs; performance.now() < endMs; ) {
      readNow(stdout);
      const logged = readNow(stderr);
      if (logged?.length === 0) break;
      if (logged) written.push(logged);
      else Atomics.wait(SLEEPER, 0, 0, PAUSE_MS.last);
    }
    const lines = Buffer.concat(written).toString().split('\n').filter(Boolean);
    const first = lines.findIndex((line) => /^(Fatal Python error|SIGABRT)/.test(line));
    const stack = first < 0 ? [] : lines.slice(first + 1, first + 1 + ABORT.lines);
    return [...stack, `in its step for ${input.slice(0, 300)}`];
  }

  kill(): void {
    const { stdio } = this.shell;
    for (const descriptor of this.pipes.ours) closeSync(descriptor);
    stdio[3]?.destroy();
    this.signal('SIGKILL');
  }

  private signal(name: NodeJS.Signals): void {
    const { pid } = this.shell;
    try {
      if (pid !== undefined) process.kill(-pid, name);
    } catch {
      // The process group is gone: all of its processes have ended.
    }
  }
}

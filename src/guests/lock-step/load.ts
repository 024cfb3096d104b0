import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { Program } from '../../core/contracts/program.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { Micros } from '../../core/kernel/units.js';
import { SystemError } from '../../core/ports/system-error.js';
import { isFile } from '../../core/reading/files.js';
import type { Guest, GuestEnvironment, GuestProgram, TurnEndReason } from '../guest.js';
import { Child } from './child.js';
import { DurableRecords } from './records.js';
import { sourcesOf } from './sources.js';

/**
 * Without these variables, Python would order its sets differently in each process, and print no stack when aborted.
 */
const ENV = { ASSAY_LOCK_STEP: '1', PYTHONHASHSEED: '0', PYTHONFAULTHANDLER: '1' } as const;

/** Matches a control line for the simulator, which is recognised by its first field. */
const CONTROL = /^\s*\{\s*"(idle|wake_us|store|sync|exited)"\s*:/;

/**
 * A hint for a program that exits in its first step. A plain Maelstrom node does that, because the first line of input
 * is not a message.
 */
const NEVER_IDLE =
  '\n(Assay: it ended in its first step. With --lock-step, it must read the lines of `assay docs lock-step`.)\n';

/** @throws AssayError `unsupported` on Windows */
export function loadLockStep({ file, args }: Program): GuestProgram {
  if (process.platform === 'win32')
    throw new AssayError('unsupported', 'lock-step needs named pipes', 'Run Assay in WSL.');
  const sources = sourcesOf([file, ...args]);
  const program = { file: isFile(file) ? resolve(file) : file, args };
  const hash = createHash('sha256');
  for (const path of sources) hash.update(readFileSync(path));
  for (const word of [file, ...args]) if (!isFile(word)) hash.update(basename(word));
  return {
    hash: hash.digest('hex'),
    way: 'a process in lock-step',
    sources,
    start: (machine) => new LockStep(program, machine),
  };
}

/** Gives a child one input at a time, each with the virtual time and a seed. */
class LockStep implements Guest {
  private started: { readonly child: Child; readonly records: DurableRecords } | undefined;
  private wakeUs: Micros | undefined;
  private readonly decoder = new TextDecoder();
  private unread = '';

  constructor(
    private readonly program: Program,
    private readonly machine: GuestEnvironment,
  ) {}

  turn(): TurnEndReason {
    try {
      return this.steps() ?? { kind: 'waits', untilUs: this.wakeUs };
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      return { kind: 'crashed', reason: `cannot use its disk: ${error.code}`, stack: [] };
    }
  }

  dispose(): void {
    this.started?.child.kill();
  }

  private steps(): TurnEndReason | undefined {
    const { machine } = this;
    if (!this.started) {
      const records = new DurableRecords(machine.files, machine.folder);
      this.started = { records, child: new Child(this.program, ENV) };
      const stored = records.recovered.map((line) => line.slice(line.indexOf(':') + 1, line.lastIndexOf('}')));
      const halt = this.step(`"stored":[${stored.join(',')}]`);
      if (halt?.kind === 'exited') machine.writeOutput('stderr', Buffer.from(NEVER_IDLE));
      if (halt) return halt;
    }
    for (let bytes = machine.readInput(2 ** 30); bytes; bytes = machine.readInput(2 ** 30)) {
      this.unread += this.decoder.decode(bytes, { stream: true });
    }
    const lines = this.unread.split('\n');
    this.unread = lines.pop() ?? '';
    for (const line of lines) {
      const halt = this.step(`"message":${line.startsWith('{') ? line : JSON.stringify(line)}`);
      if (halt) return halt;
    }
    return this.wakeUs !== undefined && this.wakeUs <= machine.nowUs() ? this.step('"woken":true') : undefined;
  }

  private step(input: string): TurnEndReason | undefined {
    const { machine } = this;
    const head = `"now_us":${machine.nowUs()},"wall_us":${machine.wallUs()},"seed":${machine.random.uint32()}`;
    const { stdout, stderr, halt } = this.started?.child.step(`{${head},${input}}`) ?? { stdout: '' };
    if (stderr?.length) machine.writeOutput('stderr', stderr.subarray(-(2 ** 20)));
    // Drop the stdout of an unfinished step: how much of it was written depends on the machine's speed.
    if (halt) return halt;
    for (const line of stdout.split('\n')) {
      const kind = CONTROL.exec(line)?.[1]?.replace('wake_us', 'idle');
      const end = kind === undefined ? undefined : this.obey(kind, line.trim());
      if (end) return end;
      if (kind === undefined && line !== '') machine.writeOutput('stdout', Buffer.from(`${line}\n`));
    }
    return undefined;
  }

  private obey(kind: string, line: string): TurnEndReason | undefined {
    const malformed = (wayOut: string): TurnEndReason => ({
      kind: 'unsupported',
      what: `wrote ${line.slice(0, 200)}`,
      wayOut,
    });
    let fields: Record<string, unknown>;
    try {
      fields = JSON.parse(line);
    } catch {
      return malformed('Write one JSON object on each line.');
    }
    const { wake_us: wakeUs = null, [kind]: _, ...others } = fields;
    if (Object.keys(others).length > 0 || (wakeUs !== null && (kind !== 'idle' || typeof wakeUs !== 'number'))) {
      return malformed(
        'With --lock-step, the valid control lines are {"idle":true,"wake_us":NUMBER}, {"store":VALUE} and {"sync":true}.',
      );
    }
    if (kind === 'exited') return { kind, code: Number(fields.exited) };
    if (kind === 'store') this.started?.records.append(line);
    else if (kind === 'sync') this.started?.records.sync();
    else this.wakeUs = typeof wakeUs === 'number' ? Math.ceil(wakeUs) : undefined;
    return undefined;
  }
}

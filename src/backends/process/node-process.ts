import { closeSync } from 'node:fs';
import { constants } from 'node:os';
import type { Readable } from 'node:stream';
import { execa, type Options } from 'execa';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { StopSignal } from '../../core/kernel/stop-signals.js';
import type { Micros } from '../../core/kernel/units.js';
import { makeFolder } from '../../core/reading/files.js';
import type { SdkListener } from '../assertions/messages.js';
import type { OverloadFinding } from '../lines/findings.js';
import type { Limits } from '../lines/limits.js';
import type { ResolvedCommand } from './command.js';
import { SdkFolder } from './sdk-folder.js';
import { Fifo } from './streams/fifo.js';
import { type InputBudget, StdinQueue } from './streams/input.js';
import type { NodeLog } from './streams/node-log.js';
import { type StdoutContext, StdoutReader } from './streams/output.js';
import type { OrphanGuard } from './tree/orphan-guard.js';
import { readProcessEntry } from './tree/process-table.js';
import { DATA_DIR_VARIABLE, killTree, sendSignal, type TreeIdentity } from './tree/process-tree.js';
import type { NodeFiles } from './workspace.js';

const KILLED = 128 + constants.signals.SIGKILL;

export interface NodeProcessContext extends StdoutContext {
  readonly node: NodeId;
  readonly command: ResolvedCommand;
  readonly files: NodeFiles;
  readonly env: Readonly<Record<string, string>>;
  readonly log: NodeLog;
  readonly guard: OrphanGuard;
  readonly limits: Limits;
  readonly budget: InputBudget;
  readonly onSdk?: SdkListener | undefined;
}

export interface ProcessEnd {
  readonly timeUs: Micros;
  /** As a shell reports it: 128 plus the signal number after a signal. Undefined if the harness ended the process. */
  readonly exitCode: number | undefined;
  /** The processes of its tree that could not be killed. */
  readonly survivors: readonly number[];
  readonly findings: readonly OverloadFinding[];
  /** The start of a last line that lacks its newline. */
  readonly unfinished: string;
}

/** One execution of a node's program, with its descendants. */
export class NodeProcess {
  readonly input: StdinQueue;
  readonly output: StdoutReader;
  readonly tree: TreeIdentity;
  readonly startedUs: Micros;
  /** Resolves when the whole tree is gone and all its output has been read. */
  readonly ended: Promise<ProcessEnd>;
  /** False from the moment of its exit or kill. */
  isAlive = true;
  /** When it got its stop signal. */
  stoppingUs: Micros = Number.POSITIVE_INFINITY;
  private decideEnd: (isKill: boolean) => void = () => {};

  /** @throws AssayError `not-ready` if the machine cannot execute the program */
  static async start(ports: NodeProcessContext): Promise<NodeProcess> {
    const { command, files, log } = ports;
    // Create the data folder again, in case the node has deleted it.
    makeFolder(files.data);
    const sdk = ports.onSdk && new SdkFolder(files.sdk, ports.node, ports.clock, ports.onSdk);
    const fifo = new Fifo(files.stdin);
    const [stdin, stderr] = [fifo.open('read'), log.fifo.open('write')];
    const child = execa(command.file, command.args, {
      cwd: files.data,
      env: { ...ports.env, ...sdk?.env, PWD: files.data, TMPDIR: files.tmp, [DATA_DIR_VARIABLE]: files.data },
      // The cast is needed because execa's types accept only the descriptors up to 9.
      stdio: [stdin, 'pipe', stderr] as NonNullable<Options['stdio']>,
      // Give the node its own process group, so that one signal reaches all its processes and Ctrl-C reaches none.
      detached: true,
      buffer: false,
      reject: false,
    });
    closeSync(stdin);
    closeSync(stderr);
    if (child.pid === undefined || !child.stdout) {
      fifo.close();
      sdk?.close();
      const { originalMessage, code } = await child;
      const wayOut =
        code === 'ENOENT' || code === 'ENOEXEC'
          ? 'Check that it was built for this kind of machine.'
          : 'Check its permissions and the limits of this machine (`ulimit -a`).';
      throw new AssayError('not-ready', `cannot start ${command.name} as ${ports.node}: ${originalMessage}`, wayOut);
    }
    const exit = new Promise<number>((resolve) => {
      child.once('exit', (code, signal) => resolve(signal ? 128 + constants.signals[signal] : (code ?? 0)));
    });
    return new NodeProcess(ports, child.pid, exit, fifo, child.stdout, sdk);
  }

  private constructor(
    private readonly ports: NodeProcessContext,
    readonly pid: number,
    private readonly exit: Promise<number>,
    stdin: Fifo,
    stdout: Readable,
    private readonly sdk: SdkFolder | undefined,
  ) {
    const { node, clock, files } = ports;
    ports.guard.watch(pid);
    this.startedUs = clock.nowUs();
    this.tree = { groups: [pid], folder: files.folder, sinceTicks: readProcessEntry(pid)?.startTicks };
    this.input = new StdinQueue(node, stdin, clock, ports.limits, ports.budget);
    this.output = new StdoutReader(node, stdout, ports);
    this.ended = new Promise((resolve) => {
      this.decideEnd = (isKill) => resolve(this.cleanUp(isKill));
    });
    void exit.then(() => this.end(false));
  }

  /** Sends the signal to the first process alone, as a container's init does. */
  terminate({ name, number }: StopSignal): void {
    this.stoppingUs = this.ports.clock.nowUs();
    // Other systems have other numbers than Linux, and Node has no names for real-time signals.
    sendSignal(this.pid, constants.signals[name as NodeJS.Signals] ?? number);
  }

  kill(): void {
    this.end(true);
  }

  private end(isKill: boolean): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    this.decideEnd(isKill);
  }

  private async cleanUp(isKill: boolean): Promise<ProcessEnd> {
    const { input, output, ports } = this;
    const timeUs = ports.clock.nowUs();
    input.stop();
    const { left: survivors } = await killTree(this.tree);
    ports.guard.forget(this.pid);
    const code = survivors.includes(this.pid) ? KILLED : await this.exit;
    // Keep any exit code other than SIGKILL's: the process may have crashed just before the kill.
    const exitCode = isKill && code === KILLED ? undefined : code;
    const findings = [
      ...(await output.close(exitCode !== undefined && timeUs < this.stoppingUs)),
      ...input.close(output.lastLineUs),
    ];
    ports.log.drain();
    this.sdk?.close();
    return { timeUs, exitCode, survivors, findings, unfinished: output.unfinished() };
  }
}

import { setTimeout as wait } from 'node:timers/promises';
import { AssayError } from '../../../core/kernel/errors.js';
import type { ProgramEnd, ProgramSpec, RunningProgram } from '../../../core/ports/programs.js';
import type { Engine } from '../engine/engine.js';
import type { ContainerExec, EnvVariables } from '../engine/execution.js';
import type { NodeContainer } from './node-container.js';
import { type SdkCollector, sdkFolderOf } from './sdk-collector.js';

const KILLED: ProgramEnd = { kind: 'killed' };
const BY_SIGKILL = 137;
const AGAIN_MS = 50;
/** How often a running container may refuse a command. The engine learns late that one has ended. */
const MOST_REFUSALS = 40;
/** The variable by which a program's descendants are found, also those that have left its session. */
const MARK = 'ASSAY_PROGRAM';
const SDK_VARIABLE = 'ANTITHESIS_SDK_LOCAL_OUTPUT';

export interface ContainerProgramStart extends ProgramSpec {
  /** Whether it has no input, and its output goes to the container's log. */
  readonly isLogged?: boolean;
}

interface Ports {
  readonly engine: Engine;
  readonly machine: NodeContainer;
  readonly sdk: SdkCollector | undefined;
  /** No other program of the run has it. */
  readonly number: number;
  /** Called if nobody can tell how the program has ended, or a callback has thrown. */
  onError(error: Error): void;
}

interface Process {
  readonly execution: ContainerExec;
  /** Its id within the container. */
  readonly pid: number;
}

/** A program in a machine's container, from the request to start it until its end. */
export class ContainerProgram implements RunningProgram {
  /** Resolves once it runs, or never will. */
  readonly started: Promise<unknown>;
  /** Resolves once nothing of it is left to do. */
  readonly done: Promise<void>;
  /** How often the machine had started when the program was asked for. */
  private readonly life: number;
  private readonly killed = withResolver<undefined>();
  private readonly early: Buffer[] = [];
  private execution: ContainerExec | undefined;
  private giveFileBack: (() => void) | undefined;
  private isRunning = false;
  private isKilled = false;
  private isAbandoned = false;
  private hasEnded = false;

  constructor(
    private readonly ports: Ports,
    private readonly program: ContainerProgramStart,
  ) {
    this.life = ports.machine.process.startsMs.length;
    const starting = this.start();
    this.started = starting.catch(() => undefined);
    this.done = starting
      .then(async (process) => this.end(process ? await this.untilEnd(process) : KILLED))
      .catch((error: Error) => {
        if (!this.isAbandoned) ports.onError(error);
      })
      .finally(() => {
        this.execution?.close();
        this.giveFileBack?.();
      });
  }

  write(bytes: Uint8Array): void {
    if (this.isRunning) this.execution?.write(Buffer.from(bytes));
    else if (!this.hasEnded) this.early.push(Buffer.from(bytes));
  }

  kill(): void {
    this.isKilled = true;
    this.killed.resolve(undefined);
    // The engine runs nothing in a paused container, so the processes die only when it goes on.
    if (this.ports.machine.isHeld('paused')) this.endSoon();
  }

  /** Gives the program up, because its container is about to be removed. */
  abandon(): void {
    this.isAbandoned = true;
    this.kill();
    this.execution?.close();
    this.endSoon();
  }

  private endSoon(): void {
    Promise.resolve()
      .then(() => this.end(KILLED))
      .catch(this.ports.onError);
  }

  private end(end: ProgramEnd): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.program.onEnd(this.isKilled ? KILLED : end);
  }

  private async start(): Promise<Process | undefined> {
    const { machine, sdk, number } = this.ports;
    const env: EnvVariables = { ...this.program.env, [MARK]: String(number) };
    if (machine.isHeld('down')) return undefined;
    const isCollected = !(SDK_VARIABLE in env) && machine.spec.env[SDK_VARIABLE]?.startsWith(sdkFolderOf(machine.id));
    const file = isCollected ? await sdk?.lend(machine.id) : undefined;
    this.giveFileBack = file?.giveBack;
    return await this.insist(`start ${this.program.args[0] ?? 'its command'}`, async () =>
      this.isKilled ? undefined : await this.tryToStart({ ...env, ...(file && { [SDK_VARIABLE]: file.path }) }),
    );
  }

  /** The first line of the output is the process's id. Anything else there is the engine's complaint. */
  private async tryToStart(env: EnvVariables): Promise<Process | string> {
    const { engine, machine } = this.ports;
    const { args, lacksInput, isLogged = false } = this.program;
    const pid = withResolver<number | undefined>();
    const before = { stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
    let isKnown = false;
    const pass = (to: 'stdout' | 'stderr', bytes: Buffer) => {
      if (bytes.length > 0 && !this.isKilled && !this.hasEnded) this.program.onOutput(to, bytes);
    };
    const execution = await engine.start(machine.server, {
      ...machine.launched().program(args, env, isLogged),
      ...(this.program.user && { user: this.program.user }),
      hasInput: !isLogged && !lacksInput,
      onOutput: (to, bytes) => {
        if (isKnown) return pass(to, bytes);
        before[to] = Buffer.concat([before[to], bytes]);
        const [line] = /^\d+\n/.exec(before.stdout.toString('latin1', 0, 16)) ?? [];
        if (line === undefined) return;
        isKnown = true;
        pid.resolve(Number(line));
        pass('stdout', before.stdout.subarray(line.length));
        pass('stderr', before.stderr);
      },
    });
    this.execution = execution;
    if (this.isAbandoned) execution.close();
    const noPid = () => pid.resolve(undefined);
    execution.ended.then(noPid, noPid);
    const known = await pid.promise;
    if (known === undefined) return `${before.stdout}${before.stderr}`.trim();
    this.isRunning = true;
    for (const bytes of this.early.splice(0)) execution.write(bytes);
    return { execution, pid: known };
  }

  private async untilEnd({ execution, pid }: Process): Promise<ProgramEnd> {
    const { machine, number } = this.ports;
    const code = await Promise.race([execution.ended, this.killed.promise]);
    if (this.isKilled) {
      await this.insist('kill a program', () => this.runTool(`kill_program ${pid} ${MARK}=${number}`));
      return KILLED;
    }
    if (code === 0) return { kind: 'exited', code };
    // A program may fail because its machine is dying around it. Wait for the faults that are under way.
    if ((await machine.process.examine()) === 'stopped' || this.isMachineGone) return KILLED;
    // The engine reports a container's end after those of its programs, but a dying one starts no process.
    const mayBeDying = code === undefined || code === BY_SIGKILL;
    if (mayBeDying && !(await this.insist('run a command', () => this.runTool(':')))) return KILLED;
    if (code !== undefined) return { kind: 'exited', code };
    throw new AssayError('harness', `The Docker engine reports no exit code for a program in ${machine.server}`);
  }

  private async runTool(script: string): Promise<true | string> {
    const { exitCode, output } = await this.ports.machine.runTool(script);
    return exitCode === 0 || output.trim();
  }

  private get isMachineGone(): boolean {
    const { machine } = this.ports;
    return this.isAbandoned || machine.isHeld('down') || machine.process.startsMs.length !== this.life;
  }

  /**
   * Repeats an attempt until it succeeds. It waits while the machine is paused.
   *
   * @param attempt returns a text if it has failed
   * @returns undefined if the machine has gone down
   */
  private async insist<T>(what: string, attempt: () => Promise<T | string>): Promise<T | undefined> {
    const { machine } = this.ports;
    for (let refusals = 0; !this.isMachineGone; await wait(AGAIN_MS)) {
      if (machine.isHeld('paused')) {
        if (this.isKilled) this.end(KILLED);
        continue;
      }
      const result = await attempt().catch((error: unknown) => {
        if (error instanceof AssayError && error.code === 'harness') return error.message;
        throw error;
      });
      if (typeof result !== 'string') return result;
      const state = await machine.process.examine();
      if (state === 'stopped') break;
      if (state === 'running' && ++refusals === MOST_REFUSALS) {
        throw new AssayError('harness', `The Docker engine could not ${what} in ${machine.server}: ${result}`);
      }
    }
    return undefined;
  }
}

function withResolver<T>(): { readonly promise: Promise<T>; resolve(value: T): void } {
  let resolve: (value: T) => void = () => undefined;
  const promise = new Promise<T>((given) => {
    resolve = given;
  });
  return { promise, resolve };
}

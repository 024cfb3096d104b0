import { findPanics } from '../../../backends/crashes/find-panics.js';
import { hasRuntimeError, judgeCrash, type UnexpectedEnd } from '../../../backends/crashes/rule.js';
import { errorOf, HUNG_ERROR_PREFIX } from '../../../checkers/test-commands/exit-codes.js';
import { TEST_COMMAND_F } from '../../../core/contracts/test-commands.js';
import type { OperationEvent, Outcome } from '../../../core/history/events.js';
import { formatDuration, type Micros } from '../../../core/kernel/units.js';
import { type Clock, sleep } from '../../../core/ports/clock.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { type Fault, nodesOf } from '../../../core/ports/faults.js';
import type { MachineId, ProgramEnd, ProgramRunner, RunningProgram } from '../../../core/ports/programs.js';
import { OutputTail } from './output.js';
import type { TestCommand } from './templates.js';

/** Whatever waits for a command looks this often. A start then follows a timer, as it does in a schedule. */
export const POLL_US = 10_000;

interface LoadContext {
  readonly clock: Clock;
  readonly programs: ProgramRunner;
  /** How many commands may run at once. */
  readonly slots: number;
  readonly record: (event: OperationEvent) => void;
  readonly onLine: (command: TestCommand, line: string) => void;
}

interface Running {
  readonly command: TestCommand;
  readonly process: number;
  readonly output: OutputTail;
  program?: RunningProgram;
  /** The fault in force on its node that may end it or make it fail. */
  fault?: Fault | undefined;
}

/** Whether a fault kills the commands on its nodes, or may make them fail. */
export function harmsCommands({ kind }: Fault): boolean {
  return hasTrait(kind, 'may-end');
}

/** Runs commands, and records each as an operation: `ok` for the exit code 0, `fail` for another, `info` if Assay ended it. */
export class CommandLoad {
  /** Whether every command has ended by itself so far. */
  isWhole = true;
  private readonly running = new Set<Running>();
  /** The process that each slot has. As with clients, it gets a new one after an `info`. */
  private readonly processes: number[];
  private last: Outcome | undefined;

  constructor(private readonly context: LoadContext) {
    this.processes = Array.from({ length: context.slots }, (_, slot) => slot);
  }

  /** The commands that have not ended. */
  get commands(): TestCommand[] {
    return [...this.running].map(({ command }) => command);
  }

  /** The number of further commands that may start now. */
  get room(): number {
    return this.processes.length - this.running.size;
  }

  /** There must be {@link room}. */
  start(command: TestCommand): void {
    const { programs, onLine } = this.context;
    const busy = [...this.running].map(({ process }) => process);
    const process = this.processes.find((each) => !busy.includes(each)) as number;
    const running: Running = { command, process, output: new OutputTail((line) => onLine(command, line)) };
    this.running.add(running);
    this.record(running, 'invoke');
    running.program = programs.start(command.machine, {
      args: [command.path],
      lacksInput: true,
      onOutput: (to, bytes) => running.output.add(to, bytes),
      onEnd: (end) => this.onEnd(running, end),
    });
  }

  /** Runs a command while no other runs. */
  async runAlone(command: TestCommand, timeoutUs: Micros): Promise<Outcome> {
    this.start(command);
    await this.untilIdle(timeoutUs);
    return this.last as Outcome;
  }

  /** Waits for all commands, and kills those that take longer. Call it while no fault is in force. */
  async untilIdle(timeoutUs: Micros): Promise<void> {
    const { clock } = this.context;
    const untilUs = clock.nowUs() + timeoutUs;
    while (this.running.size > 0 && clock.nowUs() < untilUs) await sleep(clock, POLL_US);
    this.killAll(`${HUNG_ERROR_PREFIX} within ${formatDuration(timeoutUs)} without faults`);
  }

  killAll(why: string): void {
    for (const running of this.running) {
      this.complete(running, 'info', why);
      running.program?.kill();
    }
  }

  /** Call it before a fault begins. */
  beforeFault(fault: Fault): void {
    if (!harmsCommands(fault)) return;
    for (const running of this.running) if (nodesOf(fault).includes(running.command.machine)) running.fault = fault;
  }

  afterHeal({ kind }: Fault, node: MachineId): void {
    for (const running of this.running)
      if (running.command.machine === node && running.fault?.kind === kind) running.fault = undefined;
  }

  /** Records no more ends. The commands end with their machines. */
  close(): void {
    this.running.clear();
  }

  private onEnd(running: Running, end: ProgramEnd): void {
    const excuse = running.fault && `the fault ${running.fault.kind} hit its node`;
    if (end.kind === 'killed') this.complete(running, 'info', `was killed: ${excuse ?? 'its machine was down'}`);
    else if (end.code === 0) this.complete(running, 'ok');
    else if (this.isExcused(running, end)) this.complete(running, 'info', `exited with ${end.code} after ${excuse}`);
    else this.complete(running, 'fail', `exited with ${end.code}`);
  }

  /** A bad disk excuses of a command what it excuses of a server. */
  private isExcused({ command, output, fault }: Running, end: UnexpectedEnd): boolean {
    if (!fault) return false;
    const log = output.end();
    const panic = findPanics(log).at(-1);
    const incident = { end, panic, log, before: { lines: log.slice(0, panic?.line), panics: [] } };
    if (!hasTrait(fault.kind, 'breaks-disk')) return !hasRuntimeError(incident);
    const trouble = this.context.programs.diskTroubleOf(command.machine, this.context.clock.nowUs());
    return judgeCrash(incident, { ...trouble, hasAnswered: true }).excuse === 'bad-disk';
  }

  private complete(running: Running, type: Outcome['type'], ending = ''): void {
    if (!this.running.delete(running)) return;
    const error = errorOf(ending, running.output.end());
    this.last = type === 'ok' ? { type } : { type, error };
    if (type === 'info') {
      this.isWhole = false;
      this.processes[this.processes.indexOf(running.process)] = running.process + this.processes.length;
    }
    this.record(running, type, type === 'ok' ? undefined : error);
  }

  private record({ command, process }: Running, kind: OperationEvent['kind'], error?: string): void {
    const { clock, record } = this.context;
    const operation = { f: TEST_COMMAND_F, key: command.name, value: command.machine };
    record({ kind, timeUs: clock.nowUs(), process, ...operation, ...(error !== undefined && { error }) });
  }
}

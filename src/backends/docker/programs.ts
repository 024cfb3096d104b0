import { AssayError } from '../../core/kernel/errors.js';
import { type Micros, msFromUs } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import type { DiskTrouble, ListedFile, MachineId, ProgramRunner } from '../../core/ports/programs.js';
import { SHUTDOWN_GRACE_US } from '../crashes/rule.js';
import { ContainerProgram, type ContainerProgramStart } from './containers/container-program.js';
import { shellQuoted } from './containers/helpers.js';
import type { NodeContainer } from './containers/node-container.js';
import type { SdkCollector } from './containers/sdk-collector.js';
import type { Engine } from './engine/engine.js';

interface Ports {
  readonly engine: Engine;
  readonly clock: Clock;
  readonly sdk: SdkCollector | undefined;
  containerOf(machine: MachineId): NodeContainer;
  onError(error: Error): void;
}

/** Runs programs in the containers of nodes and companions. */
export class DockerProgramRunner implements ProgramRunner {
  private readonly running = new Set<ContainerProgram>();
  private count = 0;
  private isClosed = false;

  constructor(
    readonly companions: readonly MachineId[],
    private readonly ports: Ports,
  ) {}

  start(machine: MachineId, start: ContainerProgramStart): ContainerProgram {
    const ports = { ...this.ports, machine: this.ports.containerOf(machine), number: ++this.count };
    const program = new ContainerProgram(ports, start);
    this.running.add(program);
    void program.done.then(() => this.running.delete(program));
    if (this.isClosed) program.abandon();
    return program;
  }

  diskTroubleOf(machine: MachineId, atUs: Micros): DiskTrouble {
    const { clock, containerOf } = this.ports;
    const atMs = clock.wallMs() - msFromUs(clock.nowUs() - atUs);
    // A report may arrive after the heal.
    return { disk: containerOf(machine).diskTroubleBetween(atMs - msFromUs(SHUTDOWN_GRACE_US), atMs) };
  }

  async filesIn(machine: MachineId, folder: string): Promise<ListedFile[]> {
    const { exitCode, output } = await this.ports.containerOf(machine).runTool(`list_files ${shellQuoted(folder)}`);
    if (exitCode !== 0) throw new AssayError('harness', `${folder} of ${machine} cannot be listed: ${output.trim()}`);
    const entries = output.split('\0').slice(0, -1).sort();
    return entries.map((entry) => ({ path: entry.slice(0, -2), isExecutable: entry.endsWith('1') }));
  }

  /** Ends all programs as `killed`. Their processes end with their containers. */
  close(): void {
    this.isClosed = true;
    for (const program of this.running) program.abandon();
  }
}

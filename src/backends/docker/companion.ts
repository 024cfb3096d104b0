import { msFromUs } from '../../core/kernel/units.js';
import type { RestartPolicy } from '../start-and-volumes/restarts.js';
import type { ContainerCrashes } from './container-crashes.js';
import type { NodeContainer } from './containers/node-container.js';
import type { DockerProgramRunner } from './programs.js';

/** A companion. Its container idles, and its command is a program in it, so the machine stays up when a job ends. */
export class DockerCompanion {
  /** The code with which its command has ended by itself. */
  exitCode: number | undefined;
  /** Settles when a failure of its command is reported. */
  reported: Promise<void> | undefined;
  private started: Promise<unknown> | undefined;

  /** @param hasCommand whether a command runs from its start */
  constructor(
    readonly container: NodeContainer,
    hasCommand: boolean,
    private readonly programs: DockerProgramRunner,
    private readonly crashes: ContainerCrashes,
    private readonly restarts: RestartPolicy,
  ) {
    if (hasCommand) container.process.onStart = () => this.runCommand();
  }

  async start(): Promise<void> {
    await this.container.process.start();
    await this.started;
  }

  async isUp(): Promise<boolean> {
    return (await this.container.processState()) === 'running';
  }

  private runCommand(): void {
    if (this.exitCode !== undefined) return;
    const { id } = this.container;
    const startedMs = Date.now();
    this.restarts.commandStarted();
    this.started = this.programs.start(id, {
      args: [],
      isLogged: true,
      onOutput: () => undefined,
      onEnd: (end) => {
        if (end.kind === 'killed') return;
        if (end.code === 0) this.exitCode = 0;
        else this.reported = this.failed(startedMs, end.code);
      },
    }).started;
  }

  private async failed(startedMs: number, exitCode: number): Promise<void> {
    const { container, crashes, restarts } = this;
    const { startsMs } = container.process;
    const life = startsMs.length;
    const excuse = await crashes.commandFailed(container, { startedMs, exitCode }, restarts.situationOf(exitCode));
    const pauseUs = restarts.pauseAfter(exitCode, excuse);
    if (pauseUs === undefined) this.exitCode = exitCode;
    else setTimeout(() => life === startsMs.length && this.runCommand(), msFromUs(pauseUs)).unref();
  }
}

import type { NodeContainer } from './containers/node-container.js';
import type { DockerPrograms } from './programs.js';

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
    private readonly programs: DockerPrograms,
    private readonly onFailure: (exitCode: number) => Promise<void>,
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
    this.started = this.programs.start(id, {
      args: [],
      isLogged: true,
      onOutput: () => undefined,
      onEnd: (end) => {
        if (end.kind === 'killed') return;
        this.exitCode = end.code;
        if (end.code !== 0) this.reported = this.onFailure(end.code);
      },
    }).started;
  }
}

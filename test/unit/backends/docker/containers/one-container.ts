import type { Engine } from '../../../../../src/backends/docker/engine/engine.js';
import { AssayError } from '../../../../../src/core/kernel/errors.js';

/**
 * An engine with one container that runs a server. The server crashes when the engine receives its request number
 * `diesAt`.
 */
export class OneContainer {
  state = { Running: false, Paused: false, ExitCode: 0, OOMKilled: false, StartedAt: '', FinishedAt: '' };
  orders = 0;
  readonly diesAt = new Map<number, number>();
  starts = 0;
  /** Awaited before the engine carries out one of these requests, so that a test can delay it. */
  before: (request: 'kill' | 'unpause') => Promise<void> = async () => undefined;

  /** Called when the engine is asked for the container's state. */
  onInspect: () => void = () => undefined;

  /** Crashes the server's process. */
  die(exitCode: number): void {
    if (this.state.Running) this.state = { ...this.state, Running: false, Paused: false, ExitCode: exitCode };
  }

  readonly engine = {
    ask: async (_: string, request: (docker: never) => Promise<unknown>) => {
      const exitCode = this.diesAt.get(this.orders++);
      if (exitCode !== undefined) this.die(exitCode);
      return await request({ getContainer: () => this.container } as never);
    },
  } as unknown as Engine;

  private readonly container = {
    inspect: async () => {
      this.onInspect();
      return { State: this.state };
    },
    start: async () => {
      this.starts++;
      this.state = { ...this.state, Running: true, Paused: false, ExitCode: 0, StartedAt: `start ${this.starts}` };
    },
    kill: async () => {
      await this.before('kill');
      if (!this.state.Running) throw refused(409, 'is not running');
      this.die(137);
    },
    stop: async () => this.die(0),
    pause: async () => {
      if (!this.state.Running) throw refused(500, 'cannot pause a stopped container');
      this.state = { ...this.state, Paused: true };
    },
    unpause: async () => {
      await this.before('unpause');
      if (!this.state.Paused) throw refused(500, 'Container is not paused');
      this.state = { ...this.state, Paused: false };
    },
  };
}

const refused = (statusCode: number, text: string) =>
  new AssayError('harness', text, undefined, { cause: { statusCode } });

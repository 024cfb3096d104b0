import type Docker from 'dockerode';
import type { CommandResult } from '../../../core/contracts/system-groups.js';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { apiVersionFor } from './api-version.js';
import { chooseEngine, type EngineChoice } from './choice.js';
import { dockerClientAt, type EngineEndpoint, endpointOf, ping } from './endpoint.js';
import { type ContainerExec, type EnvVariables, type ExecOptions, startExec } from './execution.js';
import { adviceForNoAnswer } from './no-answer.js';
import { connectionOf, type SshConnection } from './ssh.js';

/** Timeout of a request: only an engine that hangs takes this long. */
const REQUEST_TIMEOUT_MS = 60_000;

/** Node's error codes if nobody listens at the other end of the socket, or the connection broke. */
const CONNECTION_ERRORS = new Set(['ECONNREFUSED', 'ECONNRESET', 'ENOENT', 'EPIPE', 'ETIMEDOUT', 'ENOTFOUND']);

export interface EngineProblem {
  readonly reason: string;
  readonly wayOut: string;
}

/** The version of the API that Assay speaks with each engine, by its address. */
const apiVersions = new Map<string, string>();

/** The Docker engine's API (dockerode), with errors that say what was tried. */
export class Engine {
  /** The endpoint of its API; for an engine behind SSH, the local end of the tunnel. */
  readonly endpoint: EngineEndpoint;
  /** The connection to the engine's machine if the engine was named by `ssh://`. */
  readonly ssh: SshConnection | undefined;
  private client: Docker | undefined;

  /** @throws AssayError `no-engine` if a variable or a context names something that cannot be an engine */
  constructor(readonly choice: EngineChoice = chooseEngine()) {
    this.ssh = choice.address.startsWith('ssh:') ? connectionOf(choice.address) : undefined;
    this.endpoint = this.ssh ? { socketPath: this.ssh.engineSocket } : endpointOf(choice);
  }

  get docker(): Docker {
    this.client ??= dockerClientAt(this.endpoint);
    return this.client;
  }

  /** The engine in words: "tcp://docker:2376 (DOCKER_HOST)". */
  get name(): string {
    return `${this.choice.address} (${this.choice.chosenBy})`;
  }

  /** The version prefix of request paths, such as `v1.44`. Undefined until the engine has answered. */
  get apiVersion(): string | undefined {
    return apiVersions.get(this.choice.address);
  }

  /** Pins the API version. The engine would interpret an unversioned request according to its newest API. */
  private async agreeOnVersion(): Promise<void> {
    if (this.apiVersion === undefined) apiVersions.set(this.choice.address, apiVersionFor(await this.docker.version()));
    Object.assign(this.docker.modem, { version: this.apiVersion });
  }

  /**
   * Sends one request. A failed connection throws `engine-lost`. An error reported by the engine throws `harness`, with
   * the engine's error as its cause.
   *
   * @param what completes the sentence "The Docker engine could not …"
   */
  async ask<T>(what: string, request: (docker: Docker) => Promise<T>): Promise<T> {
    let deadline: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_, reject) => {
      deadline = setTimeout(
        () => reject(engineLostError(`no answer to "${what}" within a minute`)),
        REQUEST_TIMEOUT_MS,
      );
    });
    try {
      return await Promise.race([this.agreeOnVersion().then(() => request(this.docker)), late]);
    } catch (error) {
      if (error instanceof AssayError) throw error;
      if (isConnectionError(error)) throw engineLostError(`${what}: ${messageOf(error)}`, error);
      throw new AssayError('harness', `The Docker engine could not ${what}: ${messageOf(error)}`, undefined, {
        cause: error,
      });
    } finally {
      clearTimeout(deadline);
    }
  }

  /** Starts a command in a running container. It may run for any time. */
  start(container: string, start: ExecOptions): Promise<ContainerExec> {
    return this.ask(`run ${start.command[0]} in ${container}`, (docker) => startExec(docker, container, start));
  }

  /** Runs a command in a running container and waits for its end. */
  async execute(
    container: string,
    user: string,
    command: readonly string[],
    env?: EnvVariables,
  ): Promise<CommandResult> {
    const pieces: Buffer[] = [];
    const execution = await this.start(container, { user, command, env, onOutput: (_, bytes) => pieces.push(bytes) });
    try {
      const exitCode = await this.ask(`run ${command[0]} in ${container}`, () => execution.ended);
      return { exitCode: exitCode ?? -1, output: Buffer.concat(pieces).toString() };
    } finally {
      execution.close();
    }
  }

  /** Why the engine does not answer, and what to do about it; undefined if it answers. */
  async problem(): Promise<EngineProblem | undefined> {
    try {
      await this.ssh?.open();
      await ping(this.endpoint);
      return undefined;
    } catch (error) {
      const complaint = this.explain(messageOf(error).trim());
      return {
        reason: `no Docker engine answers at ${this.name}: ${complaint}`,
        wayOut: adviceForNoAnswer(this.choice, complaint),
      };
    }
  }

  /** Appends ssh's own error message, which is the only place that says what the remote side rejected. */
  private explain(message: string): string {
    const complaint = this.ssh?.complaint;
    return complaint === undefined || message.includes(complaint) ? message : `${message} (ssh: ${complaint})`;
  }

  /** @throws AssayError `no-engine` unless the engine answers */
  async mustAnswer(): Promise<void> {
    const problem = await this.problem();
    if (problem) throw new AssayError('no-engine', problem.reason, problem.wayOut);
  }
}

/** The chosen engine if it answers; otherwise why not, and what to do about it. Never throws. */
export async function findEngine(): Promise<Engine | EngineProblem> {
  try {
    const engine = new Engine();
    return (await engine.problem()) ?? engine;
  } catch (error) {
    return {
      reason: messageOf(error),
      wayOut: (error instanceof AssayError && error.wayOut) || 'Check DOCKER_HOST.',
    };
  }
}

export function engineLostError(detail: string, cause?: unknown): AssayError {
  return new AssayError(
    'engine-lost',
    `The connection to the Docker engine was lost during the run (${detail})`,
    'Restart the engine, then run `assay clean`: containers of this run may be left over.',
    { cause },
  );
}

export function isEngineLost(error: unknown): boolean {
  return error instanceof AssayError && error.code === 'engine-lost';
}

/** Whether the engine answered with this HTTP status: 404 if the object is gone, 409 if it is in the wrong state. */
function hasStatus(error: unknown, status: number): boolean {
  const cause = error instanceof AssayError ? error.cause : error;
  return typeof cause === 'object' && cause !== null && 'statusCode' in cause && cause.statusCode === status;
}

/** The engine's answer, or undefined if it does not have the object or the file. */
export async function undefinedIfNotFound<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (hasStatus(error, 404)) return undefined;
    throw error;
  }
}

/** Statuses that mean: the container is not in the state that the request needs. */
const STATE_CHANGED: readonly number[] = [304, 409];

/**
 * Error messages that also mean a wrong container state, but come with status 500. They come from `exec` in a container
 * that has just died, and from the cgroup freezer while a process is being created.
 */
const STATE_CHANGED_TEXTS = /is not running|unable to (freeze|thaw)/;

/** Whether a request failed because the container's state had just changed. A new attempt may succeed. */
export function isStateRaceError(error: unknown): boolean {
  if (STATE_CHANGED.some((status) => hasStatus(error, status))) return true;
  return hasStatus(error, 500) && STATE_CHANGED_TEXTS.test(messageOf(error));
}

function isConnectionError(error: unknown): boolean {
  return error instanceof Error && 'code' in error && CONNECTION_ERRORS.has(String(error.code));
}

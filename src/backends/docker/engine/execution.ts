import { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';
import type Docker from 'dockerode';

export type EnvVariables = Readonly<Record<string, string>>;

export interface ExecOptions {
  readonly user: string;
  readonly command: readonly string[];
  /** Variables in addition to the container's. */
  readonly env?: EnvVariables | undefined;
  /** Whether its stdin stays open. Default: it is empty. */
  readonly hasInput?: boolean;
  onOutput(to: 'stdout' | 'stderr', bytes: Buffer): void;
}

/** A command that runs in a container, as with `docker exec`. */
export interface ContainerExec {
  /** Its exit code, after its last output. Undefined if the engine tells none, or after {@link close}. */
  readonly ended: Promise<number | undefined>;
  write(bytes: Uint8Array | string): void;
  /** Stops listening. The command may run on: the engine cannot kill it. */
  close(): void;
}

/** An engine may close the output shortly before it knows the exit code. */
const EXIT_CODE = { attempts: 100, pauseMs: 20 } as const;

export async function startExec(docker: Docker, container: string, start: ExecOptions): Promise<ContainerExec> {
  const { user, command, env = {}, hasInput = false } = start;
  const exec = await docker.getContainer(container).exec({
    Cmd: [...command],
    User: user,
    Env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
    AttachStdin: hasInput,
    AttachStdout: true,
    AttachStderr: true,
  });
  const stream = await exec.start({ hijack: true, stdin: hasInput });
  if (stream instanceof Socket) stream.setNoDelay();
  let isClosed = false;
  const exitCode = async () => {
    for (let attempt = 0; attempt < EXIT_CODE.attempts && !isClosed; attempt++) {
      const state = await exec.inspect().catch((error: { statusCode?: number }) => {
        // The engine forgets the commands of a container that has ended.
        if (error.statusCode !== 404) throw error;
      });
      if (!state?.Running) return state?.ExitCode ?? undefined;
      await wait(EXIT_CODE.pauseMs);
    }
    return undefined;
  };
  const output = new Promise<void>((resolve, reject) => {
    const sink = (to: 'stdout' | 'stderr') => {
      const write = (bytes: Buffer) => {
        try {
          start.onOutput(to, bytes);
        } catch (error) {
          reject(error);
        }
      };
      return { write } as unknown as Writable;
    };
    docker.modem.demuxStream(stream, sink('stdout'), sink('stderr'));
    // A write fails if the command has just ended. If the engine is gone, the request for the exit code says so.
    for (const event of ['end', 'close', 'error']) stream.on(event, () => resolve());
  });
  // No HTTP agent manages a hijacked connection. Left open, it keeps this process alive for minutes.
  const ended = output.finally(() => stream.destroy()).then(exitCode);
  ended.catch(() => undefined);
  return {
    ended,
    write: (bytes) => void (stream.writable && stream.write(bytes)),
    close() {
      isClosed = true;
      stream.destroy();
    },
  };
}

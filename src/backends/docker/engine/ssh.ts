import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { getOrAdd } from '../../../core/kernel/maps.js';

const CONNECT_TIMEOUT_SECONDS = 10;
const DEFAULT_ENGINE = '/var/run/docker.sock';
/** The remote command prints this when the connection works. */
const READY = 'assay-is-here';
/** How often to try forwarding ports: another process may take a free port before ssh binds it. */
const PORT_ATTEMPTS = 5;

/**
 * Runs on the remote machine. It prints the address of the engine that `docker` uses there, then keeps the connection
 * open while this process lives: `cat` exits when its stdin closes.
 */
const REMOTE = `sh -c 'docker context inspect --format "{{.Endpoints.docker.Host}}" 2>/dev/null; echo ${READY}; exec cat >/dev/null'`;

/**
 * One OpenSSH connection. Like `docker` itself, it uses the user's configuration, keys and known hosts. It carries the
 * engine's API and the containers' ports, which are published on the remote machine's loopback.
 */
export class SshConnection {
  /** The local socket that leads to the engine's API. It exists once {@link open} has resolved. */
  readonly engineSocket: string;
  private readonly folder = mkdtempSync(join(tmpdir(), 'assay-ssh-'));
  private readonly control = join(this.folder, 'control');
  private readonly target: readonly string[];
  private readonly wantedEngine: string | undefined;
  private opening: Promise<void> | undefined;
  private child: ChildProcess | undefined;
  private errors = '';

  constructor(private readonly address: string) {
    const url = URL.canParse(address) ? new URL(address) : undefined;
    if (!url?.hostname || url.password !== '') {
      throw new AssayError(
        'no-engine',
        `${address.replace(/:[^:@/]*@/, ':…@')} is not a valid SSH address for a Docker engine`,
        'An address looks like ssh://user@host or ssh://user@host:22/run/docker.sock. Do not include a password: ssh asks for it.',
      );
    }
    const host = url.hostname.replace(/^\[(.*)\]$/, '$1');
    const user = url.username === '' ? [] : ['-l', decodeURIComponent(url.username)];
    this.target = [...user, ...(url.port === '' ? [] : ['-p', url.port]), '--', host];
    this.wantedEngine = url.pathname.length > 1 ? url.pathname : undefined;
    this.engineSocket = join(this.folder, 'docker.sock');
    process.once('exit', () => {
      this.child?.kill();
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  /** The last error message of ssh. It is the only sign that the other side rejected a forwarding. */
  get complaint(): string | undefined {
    return this.errors.trim().split('\n').at(-1)?.trim() || undefined;
  }

  /** Connects unless connected already. */
  open(): Promise<void> {
    this.opening ??= this.connect().catch((error) => {
      this.opening = undefined;
      throw error;
    });
    return this.opening;
  }

  /** Forwards local ports to these ports on the other machine's loopback; returns the local ports in the same order. */
  async forward(ports: readonly number[]): Promise<number[]> {
    for (let attempt = 1; ; attempt++) {
      const here = await Promise.all(ports.map(() => freePort()));
      try {
        await this.order('forward', forwardingsOf(here, ports));
        return here;
      } catch (error) {
        if (attempt === PORT_ATTEMPTS) throw error;
      }
    }
  }

  /** Cancels forwardings made by {@link forward}. */
  async unforward(here: readonly number[], ports: readonly number[]): Promise<void> {
    await this.order('cancel', forwardingsOf(here, ports));
  }

  private async connect(): Promise<void> {
    this.errors = '';
    const options = ['ControlMaster=yes', `ControlPath=${this.control}`, 'ControlPersist=no', 'ServerAliveInterval=15'];
    const args = [...options, `ConnectTimeout=${CONNECT_TIMEOUT_SECONDS}`].flatMap((option) => ['-o', option]);
    const child = spawn('ssh', ['-T', ...args, ...this.target, REMOTE], { stdio: ['pipe', 'pipe', 'pipe'] });
    this.child = child;
    child.stderr.on('data', (bytes: Buffer) => {
      this.errors = (this.errors + bytes.toString()).slice(-4096);
    });
    const greeting = await new Promise<string>((resolve, reject) => {
      let text = '';
      child.stdout.on('data', (bytes: Buffer) => {
        text += bytes.toString();
        if (text.includes(READY)) resolve(text);
      });
      child.on('error', (error) => reject(new Error(`ssh cannot be started: ${error.message}`)));
      child.on('close', (code) => {
        this.opening = undefined;
        reject(new Error(this.complaint ?? `ssh ended with code ${code}`));
      });
    });
    // The connection must not keep this process alive.
    child.unref();
    for (const stream of [child.stdin, child.stdout, child.stderr]) (stream as unknown as { unref(): void }).unref();
    const theirs = /^(?:unix|tcp):\/\/(\S+)$/m.exec(greeting)?.[1];
    rmSync(this.engineSocket, { force: true });
    await this.order('forward', ['-L', `${this.engineSocket}:${this.wantedEngine ?? theirs ?? DEFAULT_ENGINE}`]);
  }

  /** Adds forwardings to the open connection, or cancels them. */
  private async order(what: 'forward' | 'cancel', forwardings: readonly string[]): Promise<void> {
    try {
      await promisify(execFile)('ssh', ['-S', this.control, '-O', what, ...forwardings, ...this.target]);
    } catch (error) {
      throw new AssayError(
        'harness',
        `ssh to ${this.address} could not ${what} ports: ${messageOf(error)}`,
        undefined,
        {
          cause: error,
        },
      );
    }
  }
}

const connections = new Map<string, SshConnection>();

/** Returns the connection to this address. There is one for each address, open until this process ends. */
export function connectionOf(address: string): SshConnection {
  return getOrAdd(connections, address, () => new SshConnection(address));
}

function forwardingsOf(here: readonly number[], ports: readonly number[]): string[] {
  return here.flatMap((port, index) => ['-L', `127.0.0.1:${port}:127.0.0.1:${ports[index]}`]);
}

function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.on('error', reject);
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      server.close(() => resolve(typeof address === 'object' && address !== null ? address.port : 0));
    });
  });
}

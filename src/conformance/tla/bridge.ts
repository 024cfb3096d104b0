import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { AssayError, BrokenInvariant } from '../../core/kernel/errors.js';
import { findTlc, INSTALL_JAVA_ADVICE, INSTALL_TLC_ADVICE, type TlcInstallation } from './find-tlc.js';
import type { Progress, Requests } from './requests.js';

/** TLC stopped before it had an answer. The message is a sentence for the verdict unknown. */
export class GaveUp extends Error {}

/** TLC cannot load a module. It has printed its reasons. */
export class NotLoaded extends Error {}

/** Gets what the bridge says while it works on a request. */
export interface Listener {
  /** Gets what TLC prints. */
  read(printed: string): void;
  onProgress?(progress: Progress): void;
}

export interface BridgeOptions {
  /** TLC's working directory. Default: the bridge's own folder. */
  readonly cwd?: string | undefined;
  /** Whether TLC evaluates a constant that `<-` defines only once. That is wrong for a random one. */
  readonly cachesConstants?: boolean;
  /** A variable of the environment that is to name {@link Bridge.traceFile}. */
  readonly traceVariable?: string | undefined;
}

export interface Limits {
  readonly timeoutMs?: number | undefined;
  /** Further time for the work before it calls `onLoaded`. */
  readonly loadMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export const OUT_OF_MEMORY = 'TLC ran out of memory. Raise the limit, for example with JAVA_TOOL_OPTIONS=-Xmx8g.';
export const OUT_OF_STACK = 'TLC ran out of stack, probably in an infinite recursion.';
const JAR = fileURLToPath(new URL('bridge/bridge.jar', import.meta.url));
const KEPT_CHARACTERS = 1000;
/** On Linux, Java takes the encoding of paths from the locale alone. In the locale C it cannot open `Spécs`. */
const UTF8_LOCALE = process.platform === 'linux' ? { LC_ALL: 'C.UTF-8' } : {};

/** The bridges of this thread. A bridge serves all runs of a campaign, and ends with the thread. */
const bridges = new Map<string, Bridge>();
let queue: Promise<unknown> = Promise.resolve();

/**
 * Lends `work` a bridge. Works take turns, because a bridge follows one trace at a time.
 *
 * @throws AssayError `not-found` if there is no TLC or no Java. Requests throw {@link GaveUp} at a limit.
 */
export function withBridge<Result>(
  options: BridgeOptions,
  { timeoutMs, loadMs = 0, signal }: Limits,
  work: (bridge: Bridge, onLoaded: () => void) => Promise<Result>,
): Promise<Result> {
  const turn = queue.then(async () => {
    const installation = findTlc();
    const key = JSON.stringify([installation, options]);
    const running = bridges.get(key);
    const bridge = running && !running.hasEnded ? running : new Bridge(installation, options);
    bridges.set(key, bridge);
    const late = () => bridge.end(new GaveUp(`TLC did not finish within ${Number(timeoutMs) / 1000} s.`));
    const limit = (moreMs: number) => (timeoutMs === undefined ? undefined : setTimeout(late, timeoutMs + moreMs));
    let timer = limit(loadMs);
    const onLoaded = () => {
      if (loadMs === 0) return;
      clearTimeout(timer);
      timer = limit(0);
    };
    const interrupt = () => bridge.end(new GaveUp('TLC was interrupted.'));
    signal?.addEventListener('abort', interrupt);
    bridge.holdProcess('ref');
    try {
      return await work(bridge, onLoaded);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', interrupt);
      bridge.holdProcess('unref');
    }
  });
  queue = turn.catch(() => undefined);
  return turn;
}

/** A Java process with TLC, and a temporary folder for the files that Assay writes for it. */
export class Bridge {
  readonly folder = mkdtempSync(join(tmpdir(), 'assay-tlc-'));
  readonly traceFile = join(this.folder, 'trace.ndjson');
  private readonly java: ChildProcessWithoutNullStreams;
  private waiting:
    | { resolve(result: never): void; reject(error: Error): void; listener: Listener | undefined }
    | undefined;
  private printed = '';
  private ending: Error | undefined;

  constructor(
    readonly installation: TlcInstallation,
    { cwd, cachesConstants = false, traceVariable }: BridgeOptions,
  ) {
    const { folder } = this;
    // Without this file in its home, TLC looks for a server that collects statistics.
    mkdirSync(join(folder, '.tlaplus'));
    writeFileSync(join(folder, '.tlaplus/esc.txt'), 'NO_STATISTICS\n');
    const args = [
      ...['assay.folder', 'user.home', 'java.io.tmpdir'].map((property) => `-D${property}=${folder}`),
      // The interval makes release 1.8.0 check liveness early, also in a search that never ends.
      ...['-Dfile.encoding=UTF-8', '-Duser.language=en', '-Dtlc2.TLC.progressInterval=2'],
      `-Dtlc2.tool.impl.SpecProcessor.aggressiveConstantCaching=${cachesConstants}`,
      ...['-XX:+UseParallelGC', '-Xss64m', '-cp', JAR, 'assay.Bridge', ...installation.jars],
    ];
    const env = { ...process.env, ...UTF8_LOCALE, ...(traceVariable && { [traceVariable]: this.traceFile }) };
    this.java = spawn(installation.java, args, { cwd: cwd ?? folder, env });
    let complaint = '';
    this.java.stderr.on('data', (text) => {
      complaint = `${complaint}${text}`.slice(-KEPT_CHARACTERS);
    });
    // A failed write means that Java has ended, which `close` reports.
    this.java.stdin.on('error', () => {});
    this.java.on('error', ({ message }) =>
      this.end(new AssayError('not-found', `Java, which TLC needs, does not start: ${message}`, INSTALL_JAVA_ADVICE)),
    );
    this.java.on('close', (code, signal) => {
      const said = `${complaint}\n${this.printed}`.replace(/^Picked up .*/gm, '').trim();
      this.end(
        said.includes('UnsupportedClassVersionError')
          ? new AssayError('unsupported', `${installation.java} is too old for TLC`, INSTALL_JAVA_ADVICE)
          : new GaveUp(`Java ended with ${signal ?? `exit code ${code}`} before TLC had an answer. ${said}`.trim()),
      );
    });
    createInterface({ input: this.java.stdout }).on('line', (line) => this.receive(line));
  }

  get hasEnded(): boolean {
    return this.ending !== undefined;
  }

  ask<Name extends keyof Requests>(
    name: Name,
    request: Requests[Name][0],
    listener?: Listener,
  ): Promise<Requests[Name][1]> {
    return new Promise((resolve, reject) => {
      if (this.ending) return reject(this.ending);
      this.waiting = { resolve, reject, listener };
      this.printed = '';
      this.java.stdin.write(`${JSON.stringify({ do: name, ...request })}\n`);
    });
  }

  /** Ends Java. The open request, and every later one, fails with `reason`. */
  end(reason: Error): void {
    this.ending ??= reason;
    this.java.kill('SIGKILL');
    this.waiting?.reject(this.ending);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }

  /** An idle bridge must not keep Node alive. Java ends, and removes the folder, when its input closes. */
  holdProcess(how: 'ref' | 'unref'): void {
    const { stdin, stdout, stderr } = this.java;
    for (const handle of [this.java, stdin as Socket, stdout as Socket, stderr as Socket]) handle[how]?.();
  }

  private receive(line: string): void {
    if (this.ending) return;
    const {
      printed,
      progress,
      result,
      error,
      message = '',
    } = line.startsWith('{"') ? JSON.parse(line) : { printed: `${line}\n` };
    if (printed !== undefined) {
      this.printed = `${this.printed}${printed}`.slice(-KEPT_CHARACTERS);
      this.waiting?.listener?.read(printed);
    } else if (progress !== undefined) this.waiting?.listener?.onProgress?.(progress);
    else if (error === undefined) this.waiting?.resolve(result as never);
    else if (error === 'specification') this.waiting?.reject(new NotLoaded(message));
    else this.end(this.errorOf(error, message));
  }

  private errorOf(kind: string, message: string): Error {
    if (kind === 'memory' || kind === 'stack') return new GaveUp(kind === 'memory' ? OUT_OF_MEMORY : OUT_OF_STACK);
    if (kind !== 'release') return new BrokenInvariant(`the bridge to TLC failed: ${message}`);
    const problem = `${this.installation.jars.join(' with ')} is not a release of TLC that Assay can use (${message})`;
    return new AssayError('unsupported', problem, INSTALL_TLC_ADVICE);
  }
}

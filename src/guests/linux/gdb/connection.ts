import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MessageChannel, type MessagePort, receiveMessageOnPort, type Worker } from 'node:worker_threads';
import { AssayError } from '../../../core/kernel/errors.js';
import { startWorker } from '../../../core/modules/start-worker.js';

/** The places in `flags`: the number of packets so far, and whether Ctrl-C has come since the last. */
export const FLAG_INDEX = { packets: 0, interrupt: 1 } as const;

export interface WorkerData {
  /** A port of 127.0.0.1, or the path of a socket in a folder of its own. */
  readonly place: number | string;
  readonly flags: Int32Array;
  readonly port: MessagePort;
}

export type ListenResult = { readonly address: string } | { readonly failure: string };

export type ToWorker =
  | { readonly kind: 'packet'; readonly packet: string }
  | { readonly kind: 'start'; readonly file: string; readonly args: readonly string[] }
  | { readonly kind: 'end' };

/** Exchanges packets with one gdb, and blocks meanwhile: a thread may be paused in the middle of a turn. */
export class Connection {
  private isClosed = false;

  private constructor(
    /** What follows `target remote`. */
    readonly address: string,
    private readonly flags: Int32Array,
    private readonly port: MessagePort,
    private readonly worker: Worker,
    private readonly ended: Promise<unknown>,
  ) {}

  /**
   * Listens at this port of 127.0.0.1, or else at a socket that only this user can reach.
   *
   * @throws AssayError `bad-argument` if the port is taken
   */
  static async open(tcpPort: number | undefined): Promise<Connection> {
    const { port1, port2 } = new MessageChannel();
    const flags = new Int32Array(new SharedArrayBuffer(8));
    const place = tcpPort ?? join(mkdtempSync(join(tmpdir(), 'assay-gdb-')), 'socket');
    const workerData: WorkerData = { place, flags, port: port2 };
    const worker = startWorker(new URL('./worker.js', import.meta.url), { workerData, transferList: [port2] });
    const ended = once(worker, 'exit');
    const [listening] = (await once(worker, 'message')) as [ListenResult];
    if ('address' in listening) return new Connection(listening.address, flags, port1, worker, ended);
    await worker.terminate();
    const wayOut = 'Pass another --port, or 0 to use any free port.';
    throw new AssayError('bad-argument', `Assay cannot wait for gdb: ${listening.failure}`, wayOut);
  }

  /** Whether gdb wants the program to stop, or has gone. */
  get isInterrupted(): boolean {
    return Atomics.load(this.flags, FLAG_INDEX.interrupt) !== 0;
  }

  /** Starts gdb with this process's terminal. */
  start(file: string, args: readonly string[], onExit: () => void): void {
    this.worker.once('message', onExit);
    this.post({ kind: 'start', file, args });
  }

  /** The next packet, with a character for each byte. Undefined once gdb has gone. */
  receive(): string | undefined {
    while (!this.isClosed) {
      const seen = Atomics.load(this.flags, FLAG_INDEX.packets);
      const received = receiveMessageOnPort(this.port);
      if (!received) Atomics.wait(this.flags, FLAG_INDEX.packets, seen);
      else if (received.message === undefined) this.isClosed = true;
      else return received.message as string;
    }
    return undefined;
  }

  send(packet: string): void {
    this.post({ kind: 'packet', packet });
  }

  /** Also waits until a gdb that was started has ended. */
  async close(): Promise<void> {
    this.post({ kind: 'end' });
    await this.ended;
  }

  private post(message: ToWorker): void {
    this.port.postMessage(message);
  }
}

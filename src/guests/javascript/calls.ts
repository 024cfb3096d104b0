import type { StopSignal } from '../../core/kernel/stop-signals.js';
import type { FileStatus, Files, OpenFile, SyncScope } from '../../core/ports/files.js';
import type { Address } from '../../core/ports/requests.js';
import type { Listener, Stream } from '../../core/ports/streams.js';
import { type Errno, SystemError } from '../../core/ports/system-error.js';
import type { GuestEnvironment } from '../guest.js';

export interface Connection {
  readonly id: number;
  readonly local: Address;
  readonly remote: Address;
}

/** What has happened to stdin, a listener, a stream or a sync. `id` names which. */
export type IoEvent = { readonly id: number } & (
  | { readonly kind: 'accepted'; readonly connection: Connection }
  | { readonly kind: 'writable' | 'synced' }
  | { readonly kind: 'signalled'; readonly signal: StopSignal }
  /** Empty `bytes` mean that the other side has closed the stream. */
  | { readonly kind: 'read'; readonly bytes: Uint8Array }
  | { readonly kind: 'failed'; readonly errno: Errno }
);

export const STDIN = 0;

/** The id of the event that delivers the stop signal. */
export const SIGNAL_EVENT_ID = -1;

/** The most bytes that one read of stdin or a stream returns, as in Node. */
const CHUNK_BYTES = 64 * 1024;

/** The most streams read at once, so that their events fit into one reply. */
const MOST_EVENTS = 32;

/** Executes the calls of a guest's worker on its machine. Files, listeners and streams are identified by number. */
export class SyscallHandler {
  private nextId = 20;
  private readonly files = new Map<number, OpenFile>();
  private readonly listeners = new Map<number, Listener>();
  private readonly streams = new Map<number, Stream>();
  /** The ids of the streams that the guest waits to read or write. Each wait yields one event, and is then removed. */
  private readonly wanted = { read: new Set<number>(), write: new Set<number>() };
  private readonly syncs: IoEvent[] = [];

  constructor(private readonly machine: GuestEnvironment) {}

  output(to: 'stdout' | 'stderr', bytes: Uint8Array): void {
    this.machine.writeOutput(to, bytes);
  }

  open(path: string, how: Parameters<Files['open']>[1]): { id: number; status: FileStatus } {
    const file = this.machine.files.open(path, how);
    return { id: this.add(this.files, file), status: file.stat() };
  }

  stat(what: string | number): FileStatus {
    return typeof what === 'string' ? this.machine.files.stat(what) : found(this.files, what).stat();
  }

  list(path: string): string[] {
    return this.machine.files.list(path);
  }

  change(how: 'makeFolder' | 'removeFolder' | 'remove', path: string): void {
    this.machine.files[how](path);
  }

  rename(from: string, to: string): void {
    this.machine.files.rename(from, to);
  }

  read(id: number, offset: number, length: number): Uint8Array {
    return found(this.files, id).read(offset, length);
  }

  /** @returns where it began, and how many bytes were written */
  write(id: number, at: number | 'end', bytes: Uint8Array): [offset: number, count: number] {
    const file = found(this.files, id);
    const offset = at === 'end' ? file.stat().size : at;
    return [offset, file.write(offset, bytes)];
  }

  truncate(id: number, size: number): void {
    found(this.files, id).truncate(size);
  }

  sync(id: number, scope: SyncScope): void {
    found(this.files, id).sync(scope);
  }

  /** @returns the id of its event */
  syncInBackground(file: number, scope: SyncScope): number {
    const id = this.nextId++;
    found(this.files, file).syncInBackground(
      (error) => this.syncs.push(error ? { id, kind: 'failed', errno: error.code } : { id, kind: 'synced' }),
      scope,
    );
    return id;
  }

  addressOf(host: string): string | undefined {
    return this.machine.streams.addressOf(host);
  }

  listen(port: number): { id: number; port: number } {
    const listener = this.machine.streams.listen(port);
    return { id: this.add(this.listeners, listener), port: listener.port };
  }

  connect(host: string, port: number): Connection {
    return this.connectionOf(this.machine.streams.connect(host, port));
  }

  send(id: number, bytes: Uint8Array): number {
    return found(this.streams, id).write(bytes);
  }

  end(id: number): void {
    this.streams.get(id)?.end();
  }

  close(id: number, how: 'close' | 'reset' = 'close'): void {
    this.listeners.get(id)?.close();
    this.streams.get(id)?.[how]();
    for (const each of [this.files, this.listeners, this.streams, this.wanted.read, this.wanted.write]) each.delete(id);
  }

  want(id: number, what: 'read' | 'write'): void {
    this.wanted[what].add(id);
  }

  poll(onlyInput = false): IoEvent[] {
    const { machine, wanted } = this;
    const events: IoEvent[] = [];
    if (machine.hasInput && wanted.read.delete(STDIN)) events.push({ id: STDIN, kind: 'read', bytes: this.input() });
    if (onlyInput) return events;
    events.push(...this.syncs.splice(0));
    for (const [id, listener] of this.listeners)
      for (let stream = listener.accept(); stream; stream = listener.accept())
        events.push({ id, kind: 'accepted', connection: this.connectionOf(stream) });
    for (const id of wanted.write) {
      const stream = this.streams.get(id);
      if (!stream || stream.isConnecting || !stream.isWritable) continue;
      wanted.write.delete(id);
      events.push(stream.error ? { id, kind: 'failed', errno: stream.error.code } : { id, kind: 'writable' });
    }
    for (const id of wanted.read) {
      const stream = this.streams.get(id);
      if (!stream?.isReadable || events.length >= MOST_EVENTS) continue;
      wanted.read.delete(id);
      events.push(readFrom(stream, id));
    }
    return events;
  }

  private input(): Uint8Array {
    return this.machine.readInput(CHUNK_BYTES) as Uint8Array;
  }

  private connectionOf(stream: Stream): Connection {
    return { id: this.add(this.streams, stream), local: stream.local, remote: stream.remote };
  }

  private add<T>(table: Map<number, T>, value: T): number {
    table.set(this.nextId, value);
    return this.nextId++;
  }
}

function found<T>(table: ReadonlyMap<number, T>, id: number): T {
  const value = table.get(id);
  if (value === undefined) throw new SystemError('EBADF');
  return value;
}

function readFrom(stream: Stream, id: number): IoEvent {
  try {
    return { id, kind: 'read', bytes: stream.read(CHUNK_BYTES) as Uint8Array };
  } catch (error) {
    if (error instanceof SystemError) return { id, kind: 'failed', errno: error.code };
    throw error;
  }
}

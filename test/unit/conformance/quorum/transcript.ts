import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { PeerConnection, PeerMessages } from '../../../../src/core/contracts/peer-messages.js';
import { getOrAdd } from '../../../../src/core/kernel/maps.js';
import type { PeerReader } from '../../../../src/systems/messages/peer-reader.js';
import { type ReaderSettings, readerOf } from '../../../../src/systems/messages/reader-of.js';

/** Servers that write JSON lines to each other. By default each message holds its own facts. */
export class Transcript {
  readonly syncs = new Map<string, number>();
  private readonly reader: PeerReader<unknown>;
  private readonly links = new Map<string, { connection: PeerConnection; bytes: number }>();
  private timeUs = 0;
  private isWiped = false;

  constructor(size = 3, declared: Partial<PeerMessages> = {}, settings: Partial<ReaderSettings> = {}) {
    const given: PeerMessages = { decoder: 'json-lines', facts: { said: ({ text }) => JSON.parse(text) }, ...declared };
    const nodes = Array.from({ length: size }, (_, at) => `n${at + 1}`);
    const mayHaveForgotten = (): boolean => this.isWiped;
    this.reader = readerOf(given, { system: 'test', nodes, ports: [], mayHaveForgotten, ...settings });
  }

  /** Writes a message on a connection of its own if `lane` is new. The result delivers it. */
  write(from: string, to: string, message: object, lane = ''): () => void {
    const link = getOrAdd(this.links, `${from} ${to} ${lane}`, () => ({
      connection: { opener: from, listener: to, port: 7000 },
      bytes: 0,
    }));
    const body = 'type' in message ? message : { type: 'said', text: JSON.stringify(message) };
    const bytes = Buffer.from(`${JSON.stringify(body)}\n`);
    const stream = { connection: link.connection, writer: 'opener' } as const;
    link.bytes += bytes.length;
    const end = link.bytes;
    this.reader.observe(this.tick(), { kind: 'written', bytes, ...stream });
    return () => this.reader.observe(this.tick(), { kind: 'delivered', bytes: end, ...stream });
  }

  send(from: string, to: string, message: object): this {
    this.write(from, to, message)();
    return this;
  }

  restart(node: string, isWiped = false): this {
    this.isWiped = isWiped;
    this.reader.observe(this.tick(), { kind: 'started', node });
    return this;
  }

  get result(): CheckResult {
    return this.reader.conclude();
  }

  get broken(): string[] {
    return this.result.anomalies.map(({ kind }) => kind);
  }

  private tick(): number {
    this.timeUs += 1000;
    return this.timeUs;
  }
}

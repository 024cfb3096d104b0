import type { DurableRecord, Effect, Input, Protocol, ProtocolStatus } from '../../../src/core/contracts/protocol.js';
import type { NodeId } from '../../../src/core/kernel/ids.js';
import type { Micros } from '../../../src/core/kernel/units.js';

const TICK_US = 20_000;

interface Message {
  readonly serial: number;
  readonly text: string;
}

/** The witness as a hosted protocol. It checks the guarantees that Assay's own nodes may rely on. */
export class WitnessProtocol implements Protocol<Message> {
  private starts = 1;
  private written = 0;
  private synced = 0;
  private ticks = 0;
  private latestUs: Micros = 0;
  private dueUs: Micros = 0;
  private readonly heard = new Map<NodeId, number>();
  private readonly lastSerial = new Map<NodeId, number>();
  private overtaken = 0;
  private readonly wrong: string[] = [];

  constructor(
    private readonly id: NodeId,
    private readonly nodes: readonly NodeId[],
  ) {}

  start(recovered: readonly DurableRecord[], nowUs: Micros): Effect<Message>[] {
    for (const record of recovered as readonly { serial: number; isStart: boolean }[]) {
      if (record.serial !== ++this.written) this.wrong.push(`record ${record.serial} was at position ${this.written}`);
      if (record.isStart) this.starts++;
    }
    this.synced = this.written;
    this.latestUs = nowUs;
    return [this.record(true), this.nextTick(nowUs)];
  }

  step(input: Input<Message>, nowUs: Micros): Effect<Message>[] {
    if (nowUs < this.latestUs) this.wrong.push(`the monotonic clock went from ${this.latestUs} to ${nowUs}`);
    this.latestUs = nowUs;
    switch (input.kind) {
      case 'receive': {
        const { serial, text } = input.message;
        if (text !== this.textOf(input.from, serial)) this.wrong.push(`${input.from} never sent ${text}`);
        if (serial < (this.lastSerial.get(input.from) ?? 0)) this.overtaken++;
        this.lastSerial.set(input.from, serial);
        this.heard.set(input.from, (this.heard.get(input.from) ?? 0) + 1);
        return [];
      }
      case 'persisted':
        this.synced = input.token;
        return [];
      case 'request': {
        const { starts, synced, ticks, overtaken, wrong } = this;
        const value = { starts, synced, ticks, overtaken, heard: Object.fromEntries(this.heard), wrong: [...wrong] };
        return [{ kind: 'reply', id: input.id, response: { type: 'ok', value } }];
      }
      case 'timer': {
        if (nowUs < this.dueUs) this.wrong.push(`a timer fired ${this.dueUs - nowUs} µs early`);
        this.ticks++;
        const message = { serial: this.ticks, text: this.textOf(this.id, this.ticks) };
        const peers = this.nodes.filter((node) => node !== this.id);
        const sends = peers.map((to): Effect<Message> => ({ kind: 'send', to, message }));
        return [this.record(false), this.nextTick(nowUs), ...sends];
      }
    }
  }

  status(): ProtocolStatus {
    return { up: true, role: this.id === 'n1' ? 'leader' : 'follower', leader: 'n1', term: 1, metrics: {} };
  }

  private textOf(node: NodeId, serial: number): string {
    return `${node} says ${serial}`;
  }

  private record(isStart: boolean): Effect<Message> {
    const serial = ++this.written;
    return { kind: 'persist', mode: 'append', records: [{ serial, isStart }], then: [], token: serial };
  }

  private nextTick(nowUs: Micros): Effect<Message> {
    this.dueUs = nowUs + TICK_US;
    return { kind: 'set-timer', timer: 'tick', afterUs: TICK_US };
  }
}

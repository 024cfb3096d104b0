import type { Operation, Outcome, Value } from '../../../src/core/history/events.js';
import type { Random } from '../../../src/core/kernel/random.js';
import { type Micros, usFromMs } from '../../../src/core/kernel/units.js';
import { outcomes } from '../../../src/systems/plugin/index.js';

const ELECTION_US = 1_000_000;
/** How often the leader looks for expired leases. */
const EXPIRY_INTERVAL_US = 500_000;

interface Lease {
  readonly ttlMs: number;
  /** The time at which the lease's keys are deleted, unless it is renewed first. */
  endsUs: Micros;
}

interface Change {
  readonly revision: number;
  readonly topic: string;
  readonly item: string;
  readonly value: number | null;
}

type Fields = { readonly [name: string]: Value };

/**
 * A correct coordination service in memory: leases, instances and locks that belong to leases, and topics that can be
 * watched. An operation takes effect at once, at the time at which it is performed. Times must not run backwards.
 */
export class MemoryServer {
  private readonly leases = new Map<string, Lease>();
  /** The leases of instances by service, and of locks. */
  private readonly instances = new Map<string, Map<string, string>>();
  private readonly locks = new Map<string, string>();
  private readonly items = new Map<string, number>();
  private changes: Change[] = [];
  private revision = 1;
  private compacted = 0;

  constructor(private readonly random: Random) {}

  /** Simulates a leader change. The new leader resets every lease to its full TTL. */
  changeLeader(nowUs: Micros): void {
    this.expire(nowUs);
    for (const lease of this.leases.values()) lease.endsUs = this.endOf(lease.ttlMs, nowUs + ELECTION_US);
  }

  perform({ f, key = '', value }: Operation, nowUs: Micros): Outcome {
    this.expire(nowUs);
    const asked = (value ?? {}) as Fields;
    switch (f) {
      case 'register': {
        const lease = this.grant(Number(asked.ttlMs), nowUs);
        this.serviceOf(key).set(String(asked.instance), lease);
        return outcomes.ok({ lease, ttlMs: Number(asked.ttlMs) });
      }
      case 'renew': {
        const lease = this.leases.get(String(asked.lease));
        if (lease) lease.endsUs = Math.max(lease.endsUs, this.endOf(lease.ttlMs, nowUs));
        return outcomes.ok({ ttlMs: lease?.ttlMs ?? 0 });
      }
      case 'unregister':
      case 'release':
        this.revoke(String(asked.lease));
        return outcomes.ok();
      case 'discover':
        return outcomes.ok([...this.serviceOf(key).keys()]);
      case 'acquire': {
        if (this.locks.has(key)) return outcomes.fail('another client holds it');
        const lease = this.grant(Number(asked.ttlMs), nowUs);
        this.locks.set(key, lease);
        return outcomes.ok({ lease, token: ++this.revision, ttlMs: Number(asked.ttlMs) });
      }
      case 'hold':
        return outcomes.ok();
      case 'publish':
        return this.publish(key, asked as Readonly<Record<string, number | null>>);
      case 'compact': {
        const revision = Number(asked.revision);
        if (revision <= this.compacted) return outcomes.fail('already compacted');
        this.compacted = revision;
        this.changes = this.changes.filter((change) => change.revision >= revision);
        return outcomes.ok();
      }
      case 'watch':
        return this.watch(key, Number(asked.from));
      default:
        throw new Error(`unknown operation ${f}`);
    }
  }

  private publish(topic: string, asked: Readonly<Record<string, number | null>>): Outcome {
    const changed = Object.keys(asked).filter((item) => asked[item] !== null || this.items.has(`${topic} ${item}`));
    if (changed.length > 0) this.revision++;
    for (const item of changed) {
      const value = asked[item] ?? null;
      if (value === null) this.items.delete(`${topic} ${item}`);
      else this.items.set(`${topic} ${item}`, value);
      this.changes.push({ revision: this.revision, topic, item, value });
    }
    return outcomes.ok({ revision: this.revision, changed });
  }

  private watch(topic: string, from: number): Outcome {
    if (from < this.compacted) return outcomes.ok({ events: [], next: this.compacted, compacted: this.compacted });
    const events = this.changes
      .filter((change) => change.topic === topic && change.revision >= from)
      .map(({ revision, item, value }) => ({ revision, item, value }));
    return outcomes.ok({ events, next: (events.at(-1)?.revision ?? from - 1) + 1 });
  }

  private serviceOf(key: string): Map<string, string> {
    const service = this.instances.get(key) ?? new Map<string, string>();
    this.instances.set(key, service);
    return service;
  }

  private grant(ttlMs: number, nowUs: Micros): string {
    const id = `l${++this.revision}`;
    this.leases.set(id, { ttlMs, endsUs: this.endOf(ttlMs, nowUs) });
    return id;
  }

  private endOf(ttlMs: number, fromUs: Micros): Micros {
    return fromUs + usFromMs(ttlMs) + this.random.int(1, EXPIRY_INTERVAL_US);
  }

  private expire(nowUs: Micros): void {
    for (const [id, { endsUs }] of this.leases) if (endsUs <= nowUs) this.revoke(id);
  }

  private revoke(lease: string): void {
    this.leases.delete(lease);
    for (const owned of [...this.instances.values(), this.locks]) {
      for (const [key, owner] of owned) if (owner === lease) owned.delete(key);
    }
  }
}

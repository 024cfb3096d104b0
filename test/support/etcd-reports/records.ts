// The records of etcd's robustness tests, and a store that answers them. It shares no code with the checker.

export interface Found {
  Key: string;
  Value: { Value?: string };
  ModRevision: number;
  Version?: number;
}
export interface Range {
  Start: string;
  End: string;
  Limit: number;
}
export type Step =
  | { Type: 'put-operation'; Put: { Key: string; Value: { Value: string }; LeaseID: number } }
  | { Type: 'delete-operation'; Delete: { Key: string } }
  | { Type: 'range-operation'; Range: Range };
export interface Condition {
  Key: string;
  ExpectedRevision: number;
  ExpectedVersion?: number;
}
export type Input =
  | { Type: 'range'; Range: Range & { Revision: number } }
  | { Type: 'txn'; Txn: { Conditions: Condition[]; OperationsOnSuccess: Step[]; OperationsOnFailure: Step[] } }
  | { Type: 'leaseGrant'; LeaseGrant: { LeaseID: number } }
  | { Type: 'leaseRevoke'; LeaseRevoke: { LeaseID: number } }
  | { Type: 'compact'; Compact: { Revision: number } };
export interface Result {
  KVs: Found[];
  Count: number;
  Deleted?: number;
}
export interface Output {
  Range?: Result;
  Txn?: { Failure: boolean; Results: Result[] };
  Revision: number;
  Error?: string;
  ClientError?: string;
}
export interface Recorded {
  ClientId: number;
  Input: Input;
  Call: number;
  Output: Output;
  Return: number;
}
export interface WatchEvent {
  Type: 'put-operation' | 'delete-operation';
  Key: string;
  Value: { Value?: string };
  Revision: number;
  IsCreate: boolean;
  PrevValue: Omit<Found, 'Key'> | null;
}
export interface Watch {
  Request: { Key: string; Revision: number; WithPrefix: boolean; WithPrevKV: boolean };
  Responses: { Events: WatchEvent[]; IsProgressNotify: boolean; Revision: number; Time: number }[];
}
export interface Report {
  operations: Recorded[];
  watches: Watch[];
}

export const put = (Key: string, Value: string, LeaseID = 0): Step => ({
  Type: 'put-operation',
  Put: { Key, Value: { Value }, LeaseID },
});
export const remove = (Key: string): Step => ({ Type: 'delete-operation', Delete: { Key } });
export const get = (Start: string): Step => ({ Type: 'range-operation', Range: { Start, End: '', Limit: 0 } });
export const txn = (then: Step[], Conditions: Condition[] = [], otherwise: Step[] = []): Input => ({
  Type: 'txn',
  Txn: { Conditions, OperationsOnSuccess: then, OperationsOnFailure: otherwise },
});
export const range = (Start: string, End = '', Revision = 0, Limit = 0): Input => ({
  Type: 'range',
  Range: { Start, End, Limit, Revision },
});

export const COMPACTED = 'mvcc: required revision has been compacted';
export const FUTURE = 'etcdserver: mvcc: required revision is a future revision';

type Keys = ReadonlyMap<string, { readonly found: Found; readonly lease: number }>;

export class Store {
  /** The keys at each revision. */
  past: Keys[] = [new Map(), new Map()];
  events: WatchEvent[] = [];
  leases = new Set<number>();
  compacted = -1;

  /** @param versions whether answers have the versions of keys, as in newer reports */
  constructor(private readonly versions: boolean) {}

  get revision(): number {
    return this.past.length - 1;
  }

  get keys(): Keys {
    return this.past.at(-1) as Keys;
  }

  copy(): Store {
    const { past, events, leases, compacted } = this;
    return Object.assign(new Store(this.versions), {
      past: [...past],
      events: [...events],
      leases: new Set(leases),
      compacted,
    });
  }

  answer(input: Input): Output {
    switch (input.Type) {
      case 'range': {
        const at = input.Range.Revision || this.revision;
        if (at > this.revision) return { Revision: 0, Error: FUTURE };
        if (at < this.compacted) return { Revision: 0, Error: COMPACTED };
        return { Range: this.read(this.past[at] as Keys, input.Range), Revision: this.revision };
      }
      case 'compact':
        if (input.Compact.Revision <= this.compacted) return { Revision: 0, ClientError: COMPACTED };
        if (input.Compact.Revision > this.revision) return { Revision: 0, Error: FUTURE };
        this.compacted = input.Compact.Revision;
        return { Revision: -1 };
      case 'leaseGrant':
        this.leases.add(input.LeaseGrant.LeaseID);
        return { Revision: this.revision };
      case 'leaseRevoke': {
        const { LeaseID } = input.LeaseRevoke;
        this.leases.delete(LeaseID);
        this.execute([...this.keys].filter(([, { lease }]) => lease === LeaseID).map(([key]) => remove(key)));
        return { Revision: this.revision };
      }
      case 'txn': {
        const { Conditions, OperationsOnSuccess, OperationsOnFailure } = input.Txn;
        const Failure = Conditions.some(({ Key, ExpectedRevision, ExpectedVersion }) => {
          const { ModRevision = 0, Version = 0 } = this.keys.get(Key)?.found ?? {};
          return ExpectedVersion ? Version !== ExpectedVersion : ModRevision !== ExpectedRevision;
        });
        const Results = this.execute(Failure ? OperationsOnFailure : OperationsOnSuccess);
        return { Txn: { Failure, Results }, Revision: this.revision };
      }
    }
  }

  private execute(steps: readonly Step[]): Result[] {
    const keys = new Map(this.keys);
    const Revision = this.revision + 1;
    const results = steps.map((step): Result => {
      if (step.Type === 'range-operation') return this.read(keys, step.Range);
      const { Key } = step.Type === 'put-operation' ? step.Put : step.Delete;
      const before = keys.get(Key)?.found;
      const { Key: _, ...previous } = before ? this.shown(before) : { Key };
      const event = {
        Type: step.Type,
        Key,
        Revision,
        IsCreate: !before,
        PrevValue: before ? (previous as Found) : null,
      };
      if (step.Type === 'delete-operation') {
        if (keys.delete(Key)) this.events.push({ ...event, Value: {} });
        return { KVs: [], Count: 0, Deleted: before ? 1 : 0 };
      }
      const { Value, LeaseID: lease } = step.Put;
      if (lease === 0 || this.leases.has(lease)) {
        keys.set(Key, { found: { Key, Value, ModRevision: Revision, Version: (before?.Version ?? 0) + 1 }, lease });
        this.events.push({ ...event, Value });
      }
      return { KVs: [], Count: 0 };
    });
    if (this.events.at(-1)?.Revision === Revision) this.past.push(keys);
    return results;
  }

  private read(keys: Keys, { Start, End, Limit }: Range): Result {
    const inside = [...keys.keys()].filter((key) => (End === '' ? key === Start : key >= Start && key < End)).sort();
    const KVs = inside.slice(0, Limit || undefined).map((key) => this.shown(keys.get(key)?.found as Found));
    return { KVs, Count: inside.length };
  }

  private shown({ Key, Value, ModRevision, Version }: Found): Found {
    return { Key, Value: { ...Value }, ModRevision, ...(this.versions && { Version: Version as number }) };
  }
}

/** The text of an operations.json or a watch.json. */
export function linesOf(records: readonly object[]): string {
  return records.map((record) => `${JSON.stringify(record)}\n`).join('');
}

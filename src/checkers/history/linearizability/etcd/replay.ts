import { type EtcdRange, type EtcdResult, rangeIncludes } from '../../../models/etcd-requests.js';
import { conditionFails, type EtcdState, execute, keysOfLease, rangeMayReturn } from '../../../models/etcd-store.js';
import type { EtcdOperation } from './contradiction.js';
import type { GapCandidate, HistoryKnowledge } from './gaps.js';
import { leaseOfSolePut } from './revision-order.js';

/** A map that logs how to undo each change. */
class UndoableMap<Item> extends Map<string, Item> {
  constructor(private readonly undo: (() => void)[]) {
    super();
  }

  override set(key: string, item: Item): this {
    this.note(key);
    return super.set(key, item);
  }

  override delete(key: string): boolean {
    this.note(key);
    return super.delete(key);
  }

  private note(key: string): void {
    const before = this.get(key);
    this.undo.push(() => (before === undefined ? super.delete(key) : super.set(key, before)));
  }
}

/** A checkpoint to which a replay can roll back. */
export interface ReplayCheckpoint {
  readonly revision: number;
  readonly changes: number;
  readonly operations: number;
}

/**
 * Executes the operations in the order of their revisions against the model of the store. It can roll back to a {@link
 * Mark}.
 */
export class RevisionReplay {
  /** The operations so far. */
  readonly executed: EtcdOperation[] = [];
  private readonly undo: (() => void)[] = [];
  readonly state: EtcdState = {
    revision: 1,
    keys: new UndoableMap(this.undo),
    closed: true,
    leases: new UndoableMap(this.undo),
  };
  /** Reads of an older revision, by that revision. */
  private readonly pastReads = new Map<number, EtcdOperation[]>();

  constructor(private readonly known: HistoryKnowledge) {
    for (const operation of known.order.revisions.flatMap(({ others }) => others)) {
      const { input, output } = operation;
      if (input.f !== 'txn' || output?.past === undefined) continue;
      if (!this.pastReads.get(input.asOf)?.push(operation)) this.pastReads.set(input.asOf, [operation]);
    }
  }

  mark(): ReplayCheckpoint {
    return { revision: this.state.revision, changes: this.undo.length, operations: this.executed.length };
  }

  backTo({ revision, changes, operations }: ReplayCheckpoint): void {
    while (this.undo.length > changes) this.undo.pop()?.();
    this.executed.length = operations;
    this.state.revision = revision;
  }

  /** Executes a request to fill a gap. Returns true if it takes the filler's branch and creates the next revision. */
  fill(operation: EtcdOperation, { failure, writes }: GapCandidate): boolean {
    const { state } = this;
    const { input } = operation;
    if (input.f === 'txn') {
      if (conditionFails(state, input) !== failure) return false;
      // Reject the filler if it uses a lease that is gone: etcd would refuse the whole request.
      const isGone = (lease: string) => lease !== '' && !state.leases.has(lease) && !this.known.leases.isLoose(lease);
      if (writes.some(({ lease }) => isGone(lease))) return false;
    }
    const { revision } = state;
    return this.execute(operation) && state.revision > revision;
  }

  /**
   * Executes the operations that saw the current revision, then continues up to the next gap or to the end.
   *
   * @param filler the request that created the current revision
   * @returns the first operation whose answer is wrong, and the store's revision when it executed
   */
  advance(filler?: EtcdOperation): { readonly operation: EtcdOperation; readonly revision: number } | undefined {
    const { state, known } = this;
    for (;;) {
      const { revision } = state;
      for (const operation of this.pastReads.get(revision) ?? []) {
        const [range] = operation.input.f === 'txn' ? operation.input.then : [];
        if (!rangeMayReturn(state, range as EtcdRange, operation.output?.past as EtcdResult))
          return { operation, revision };
      }
      const { others = [], unclear = [] } = known.order.at(revision) ?? {};
      for (const operation of others) {
        if (operation === filler) continue;
        const lease = unclear.includes(operation) ? leaseOfSolePut(operation) : undefined;
        if (!(lease === undefined ? this.execute(operation) : this.mayBeGone(lease, operation))) {
          return { operation, revision };
        }
      }
      const operation = known.order.at(revision + 1)?.maker;
      if (operation === undefined) return undefined;
      if (!this.execute(operation)) return { operation, revision };
      if (revision % 64 === 0) known.pulse();
    }
  }

  /** The subset of `keys` on which the operation's result depends. */
  keysRead({ input }: EtcdOperation, keys: Iterable<string>): string[] {
    if (input.f === 'lease-revoke') return [...this.known.leases.of(input.lease).keys];
    if (input.f !== 'txn') return [];
    const steps = [...input.then, ...input.otherwise];
    const ranges = steps.filter((step) => step.kind === 'range');
    return [
      ...input.conditions.map(({ key }) => key),
      ...steps.flatMap((step) => (step.kind === 'delete' ? step.key : [])),
      ...steps.flatMap((step) => (step.kind === 'put' && step.lease ? [...this.known.leases.of(step.lease).keys] : [])),
      ...(ranges.length === 0 ? [] : [...keys].filter((key) => ranges.some((range) => rangeIncludes(range, key)))),
    ];
  }

  private execute(operation: EtcdOperation): boolean {
    this.executed.push(operation);
    return execute(this.state, operation.input, operation.output, this.known.leases.isLoose);
  }

  /**
   * Whether the lease may already have been revoked when the put executed. This needs a separate check: revoking a
   * lease without keys creates no revision, so such a revoke never appears as a filler.
   */
  private mayBeGone(lease: string, put: EtcdOperation): boolean {
    const { state } = this;
    const { leases } = this.known;
    this.executed.push(put);
    if (!state.leases.has(lease) || leases.isLoose(lease)) return true;
    const { grants, revokes } = leases.of(lease);
    const isNow = ({ output }: EtcdOperation) => (output?.revision ?? state.revision) === state.revision;
    if (grants.some((grant) => isNow(grant) && (grant.return as number) >= put.call)) return true;
    const isRevoked = revokes.some((revoke) => isNow(revoke) && revoke.call <= (put.return as number));
    return isRevoked && keysOfLease(state, lease).length === 0 && state.leases.delete(lease);
  }
}

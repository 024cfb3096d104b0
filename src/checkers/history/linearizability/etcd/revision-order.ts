import { firstIndexWhere } from '../../../../core/kernel/binary-search.js';
import type { EtcdStep } from '../../../models/etcd-requests.js';
import { mayChange } from '../../../models/etcd-store.js';
import { Contradiction, describeWitness, type EtcdOperation } from './contradiction.js';
import type { RequestsByLease } from './leases.js';

/** A revision, with the acknowledged operations whose answers carry it. */
export interface RevisionOperations {
  readonly revision: number;
  /** The write that created this revision, if that write's answer proves it. */
  maker?: EtcdOperation;
  /** Writes whose answers do not show whether they changed anything. One of them may have created this revision. */
  readonly unclear: EtcdOperation[];
  /** All operations except the {@link maker}, in the order of their calls. */
  readonly others: EtcdOperation[];
  /** Acknowledged requests to compact up to this revision. */
  readonly compactions: EtcdOperation[];
  /** Of the operations that saw this revision or a later one, the one that returned first. */
  firstToReturn?: EtcdOperation;
  /**
   * The earliest time at which {@link others} can have taken effect: the latest call among the operations ordered
   * before them.
   */
  notBefore: number;
}

/**
 * The order of the acknowledged operations. Each answer carries the store's revision, and each write raises it by one,
 * so no search is needed: the write that created a revision (its "maker") comes first, then the operations that saw
 * that revision.
 */
export class RevisionOrder {
  /** Ascending. Revisions that no answer names are missing. */
  readonly revisions: readonly RevisionOperations[];
  /** Writes with an unknown outcome, in the order of their calls. */
  readonly timedOut: readonly EtcdOperation[];
  private readonly byNumber = new Map<number, RevisionOperations>();
  private readonly made: readonly number[];

  /**
   * @param operations in the order of their calls
   * @throws Contradiction if two writes made the same revision, or the revisions contradict the times
   */
  constructor(operations: readonly EtcdOperation[], leases: RequestsByLease) {
    for (const operation of operations) {
      const { input, output, end } = operation;
      if (input.f === 'compact' && end === 'ok') this.ensure(Math.max(1, input.revision)).compactions.push(operation);
      if (output !== undefined && output.revision > 0) this.add(operation, this.ensure(output.revision), leases);
    }
    this.revisions = [...this.byNumber.values()].sort((left, right) => left.revision - right.revision);
    this.made = this.revisions.filter(({ maker }) => maker !== undefined).map(({ revision }) => revision);
    this.timedOut = operations.filter((each) => each.return === undefined && mayChange(each.input));
    this.compareWithTimes();
  }

  at(revision: number): RevisionOperations | undefined {
    return this.byNumber.get(revision);
  }

  /** Of the operations that saw this revision or a later one, the one that returned first. */
  reachedBy(revision: number): EtcdOperation | undefined {
    return this.revisions[firstIndexWhere(this.revisions, (each) => each.revision >= revision)]?.firstToReturn;
  }

  /** Number of revisions after `from`, up to `to`, whose maker is not known. */
  gapsIn(from: number, to: number): number {
    const upTo = (revision: number) => firstIndexWhere(this.made, (each) => each > revision);
    return to - from - (upTo(to) - upTo(from));
  }

  private ensure(revision: number): RevisionOperations {
    const known = this.at(revision) ?? { revision, unclear: [], others: [], compactions: [], notBefore: 0 };
    this.byNumber.set(revision, known);
    return known;
  }

  private add(operation: EtcdOperation, at: RevisionOperations, leases: RequestsByLease): void {
    const changed = hasChanged(operation, leases);
    if (changed === undefined) at.unclear.push(operation);
    if (changed !== true) at.others.push(operation);
    else if (at.revision === 1) {
      throw new Contradiction(
        `a write by ${describeWitness(operation)} left the store at revision 1, which is the revision of an empty store`,
        [operation],
      );
    } else if (at.maker !== undefined) {
      throw new Contradiction(
        `two writes, by ${describeWitness(at.maker)} and ${describeWitness(operation)}, both created revision ${at.revision}`,
        [at.maker, operation],
      );
    } else at.maker = operation;
  }

  private compareWithTimes(): void {
    let first: EtcdOperation | undefined;
    const later = new Map<RevisionOperations, EtcdOperation | undefined>();
    for (const at of this.revisions.toReversed()) {
      later.set(at, first);
      for (const each of [...(at.maker ? [at.maker] : []), ...at.others, ...at.compactions]) {
        if (first === undefined || (each.return as number) < (first.return as number)) first = each;
      }
      at.firstToReturn = first as EtcdOperation;
    }
    let notBefore = Number.NEGATIVE_INFINITY;
    for (const at of this.revisions) {
      if (at.maker) refuseIfAfter(at.firstToReturn, at.maker, `made revision ${at.revision}`);
      notBefore = Math.max(notBefore, at.maker?.call ?? notBefore);
      at.notBefore = notBefore;
      for (const each of at.others) {
        refuseIfAfter(later.get(at), each, `found the store at revision ${at.revision}`);
        notBefore = Math.max(notBefore, each.call);
      }
    }
  }
}

function refuseIfAfter(earlier: EtcdOperation | undefined, operation: EtcdOperation, did: string): void {
  if (earlier === undefined || (earlier.return as number) >= operation.call) return;
  const shown = earlier.input.f === 'compact' ? earlier.input.revision : earlier.output?.revision;
  throw new Contradiction(
    `${describeWitness(operation)} ${did}, but ${describeWitness(earlier)} had seen revision ${shown} before that request began`,
    [earlier, operation],
  );
}

/** The steps that a transaction executed, according to its answer. */
export function executedTxnSteps({ input, output }: EtcdOperation): readonly EtcdStep[] {
  if (input.f !== 'txn' || output?.txn === undefined) return [];
  return output.txn.failure ? input.otherwise : input.then;
}

/** Whether an acknowledged operation made a revision; undefined if its answer does not show that. */
function hasChanged(operation: EtcdOperation, leases: RequestsByLease): boolean | undefined {
  const { input, output } = operation;
  if (input.f === 'lease-revoke') return undefined;
  if (input.f !== 'txn' || !mayChange(input)) return false;
  if (output?.txn === undefined) return undefined;
  const { results } = output.txn;
  const lease = leaseOfSolePut(operation);
  if (lease !== undefined && !leases.outlasts(lease, operation)) return undefined;
  return executedTxnSteps(operation).some(
    ({ kind }, index) => kind === 'put' || (kind === 'delete' && (results[index]?.deleted ?? 0) > 0),
  );
}

/**
 * If the operation is a single unconditional put with a lease, returns that lease. In etcd's model, such a put does
 * nothing if its lease is gone.
 */
export function leaseOfSolePut(operation: EtcdOperation): string | undefined {
  const [step, other] = executedTxnSteps(operation);
  const isPlain = operation.input.f === 'txn' && operation.input.conditions.length === 0 && other === undefined;
  return isPlain && step?.kind === 'put' && step.lease !== '' ? step.lease : undefined;
}

import { firstIndexWhere } from '../../../../core/kernel/binary-search.js';
import { Contradiction, describeWitness, type EtcdOperation } from './contradiction.js';
import type { RevisionOrder } from './revision-order.js';

/** A request that etcd refused because of its revision. */
export interface RevisionRefusal {
  readonly operation: EtcdOperation;
  readonly reason: 'compacted' | 'future';
  /**
   * Whether a wrong refusal is a violation. False if the report recorded it as `Error`, because etcd's own tests ignore
   * those.
   */
  readonly binding: boolean;
}

/**
 * Checks compactions and the reads that they affect. The answer to a compaction has no usable revision, so these rules
 * compare the operations' times and the revisions that they request.
 *
 * @param partial whether compactions may be missing from the history
 * @returns refusals that have no cause but are not {@link RevisionRefusal.binding}, and so are only warnings
 * @throws Contradiction
 */
export function checkCompactions(
  operations: readonly EtcdOperation[],
  refusals: readonly RevisionRefusal[],
  order: RevisionOrder,
  partial: boolean,
): Contradiction[] {
  const compactions = operations.filter(({ input, end }) => input.f === 'compact' && end !== 'fail');
  const returnOf = (operation: EtcdOperation) => operation.return ?? Number.POSITIVE_INFINITY;
  const doneBefore = furthestBy(compactions, returnOf);
  const calledBy = furthestBy(compactions, ({ call }) => call);
  for (const operation of operations) {
    const { input, output, end, call } = operation;
    const asked = askedOf(operation);
    if (end !== 'ok' || (input.f !== 'compact' && output?.past === undefined)) continue;
    const earlier = doneBefore((time) => time < Math.max(call, order.at(output?.revision ?? 0)?.notBefore ?? call));
    if (earlier === undefined || askedOf(earlier) < asked + (input.f === 'compact' ? 0 : 1)) continue;
    throw new Contradiction(
      `${describeWitness(operation)} ${input.f === 'compact' ? 'compacted' : 'read'} revision ${asked}, but the store had been compacted up to revision ${askedOf(earlier)}`,
      [earlier, operation],
      { kind: 'compacted-revision' },
    );
  }
  const suspicious: Contradiction[] = [];
  for (const { operation, reason, binding } of refusals) {
    const asked = askedOf(operation);
    const refused = `${describeWitness(operation)} was told that revision ${asked} is ${reason === 'future' ? 'in the future' : 'compacted'}`;
    let wrong: Contradiction | undefined;
    if (reason === 'future') {
      const reached = order.reachedBy(asked);
      if (reached && returnOf(reached) < operation.call) {
        wrong = new Contradiction(`${refused}, but the store had reached it`, [reached, operation], REFUSED);
      }
    } else if (!partial) {
      const cause = calledBy((time) => time <= returnOf(operation));
      if ((cause ? askedOf(cause) : -1) < asked + (operation.input.f === 'compact' ? 0 : 1)) {
        wrong = new Contradiction(`${refused}, but no client had compacted it`, [cause, operation], REFUSED);
      }
    }
    if (wrong && binding) throw wrong;
    if (wrong) suspicious.push(wrong);
  }
  return suspicious;
}

const REFUSED = { kind: 'refused-revision' };

/** The revision that a compaction or a range names. */
function askedOf({ input }: EtcdOperation): number {
  return input.f === 'compact' ? input.revision : input.f === 'txn' ? input.asOf : 0;
}

/**
 * Returns a lookup function: of the compactions whose time satisfies `isEarly`, it finds the one with the highest
 * revision.
 */
function furthestBy(compactions: readonly EtcdOperation[], timeOf: (operation: EtcdOperation) => number) {
  const records: EtcdOperation[] = [];
  for (const each of compactions.toSorted((left, right) => timeOf(left) - timeOf(right) || 0)) {
    const last = records.at(-1);
    if (last === undefined || askedOf(each) > askedOf(last)) records.push(each);
  }
  return (isEarly: (time: number) => boolean): EtcdOperation | undefined =>
    records[firstIndexWhere(records, (each) => !isEarly(timeOf(each))) - 1];
}

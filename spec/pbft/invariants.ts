import { entriesOf, firstKnown } from '../log.js';
import { type Invariant, nodeName } from '../specification.js';
import { hasTaken } from './checkpoints.js';
import type { Facts } from './facts.js';
import { carriedAt } from './pre-prepares.js';
import { quorumsOf } from './quorums.js';
import {
  beginningOf,
  type Certificate,
  type Decision,
  type Digest,
  historyOf,
  honestOf,
  isSameHistory,
  itemAt,
  type Node,
  provedBy,
  type Replica,
} from './replica.js';
import { type InvariantRuleName, invariantRule } from './rules.js';
import type { Setting } from './setting.js';
import { requestName } from './words.js';

type PbftInvariant = Invariant<Node, Facts>;

/**
 * State invariants over the honest replicas. They use the correct quorums, even if a defect gives the replicas wrong
 * ones.
 */
export function pbftInvariants(setting: Setting): PbftInvariant[] {
  const { bounds, isTraced } = setting;
  const { quorum, weak, faulty } = quorumsOf(bounds.replicas);
  const traitors = bounds.traitors.length;

  const invariant = (name: InvariantRuleName, violation: PbftInvariant['violation']): PbftInvariant => ({
    ...invariantRule(name),
    // Skip the invariant if a trace has more than f traitors. It may then be violated even though each honest replica
    // follows the rules.
    violation: (cluster) =>
      isTraced && honestOf(cluster.nodes).length < bounds.replicas - faulty ? undefined : violation(cluster),
  });

  const agreement = invariant('Agreement', ({ nodes }) => {
    const first = new Map<number, { self: number; digest: Digest | null }>();
    for (const { self, node } of honestOf(nodes)) {
      for (const { sequence, digest } of decisionsOf(node)) {
        const other = first.get(sequence) ?? { self, digest };
        first.set(sequence, other);
        if (other.digest === digest) continue;
        return `${nodeName(other.self)} has ${requestName(other.digest)} at sequence number ${sequence}, and ${nodeName(self)} has ${requestName(digest)}`;
      }
    }
    return undefined;
  });

  const appliedContiguous = invariant('AppliedContiguous', ({ nodes }) => {
    for (const { self, node } of honestOf(nodes)) {
      const [first, known] = [firstKnown(node.executed), entriesOf(node.executed)];
      const index = known.findIndex(({ sequence }, position) => sequence !== first + position);
      if (index >= 0)
        return `${nodeName(self)} has executed sequence number ${known[index]?.sequence} when ${first + index} was next`;
    }
    return undefined;
  });

  const exactlyOnce = invariant('ExactlyOnce', ({ nodes }) => {
    for (const { self, node } of honestOf(nodes)) {
      const twice = node.service.find((digest, position) => node.service.indexOf(digest) < position);
      if (twice !== undefined) return `${nodeName(self)} has executed ${requestName(twice)} twice`;
    }
    return undefined;
  });

  const validity = invariant('Validity', ({ nodes }) => {
    for (const { self, node } of honestOf(nodes)) {
      const forged = [...node.slots, ...node.committed, ...entriesOf(node.executed)].find(
        ({ digest }) => typeof digest === 'number' && !setting.requests.includes(digest),
      );
      if (forged)
        return `${nodeName(self)} accepted a request that no client signed, at sequence number ${forged.sequence}`;
    }
    return undefined;
  });

  const preparedUnique = invariant('PreparedUnique', ({ nodes, shared: { proposals } }) => {
    const claimed = honestOf(nodes).flatMap(({ node }) => node.prepared);
    const shown = proposals.filter(({ replicas }) => replicas.length + traitors >= quorum);
    const [one, other] = conflict([...claimed, ...shown]) ?? [];
    if (one && other)
      return `in view ${one.view}, ${requestName(one.digest)} and ${requestName(other.digest)} have both prepared at sequence number ${one.sequence}`;
    for (const replica of setting.honest) {
      const [first, second] = conflict(proposals.filter(({ replicas }) => replicas.includes(replica))) ?? [];
      if (first && second)
        return `${nodeName(replica)} signed two digests for sequence number ${first.sequence} in view ${first.view}`;
    }
    return undefined;
  });

  const committedImpliesPrepared = invariant('CommittedImpliesPrepared', ({ nodes }) => {
    const honest = honestOf(nodes);
    for (const { self, node } of honest) {
      for (const { sequence, view, digest } of committedBy(node)) {
        const holders = honest.filter(
          ({ node: other }) =>
            provedBy(other) >= sequence ||
            itemAt(other.prepared, sequence, (each) => each.digest === digest && each.view >= view),
        );
        if (holders.length >= weak) continue;
        return `${nodeName(self)} committed sequence number ${sequence} in view ${view}, but the request has prepared at only ${holders.length} of the honest replicas`;
      }
    }
    return undefined;
  });

  const newViewJustified = invariant('NewViewJustified', ({ nodes }) => {
    const honest = honestOf(nodes);
    for (const { self, node } of honest) {
      for (const { sequence, view, digest } of committedBy(node)) {
        for (const { self: later, node: other } of honest) {
          if (!other.active || other.view <= view || provedBy(other) >= sequence) continue;
          // Skip a replica if the trace does not show how its view began, as after a restart in that view.
          if (isTraced && beginningOf(other) === undefined) continue;
          const slot = itemAt(other.slots, sequence) ?? carriedAt(other, sequence);
          if (slot?.digest === digest) continue;
          const instead = slot === undefined ? 'nothing' : requestName(slot.digest);
          return `${nodeName(self)} committed ${requestName(digest)} at sequence number ${sequence} in view ${view}, but ${nodeName(later)} entered view ${other.view} with ${instead} at that sequence number`;
        }
      }
    }
    return undefined;
  });

  const stableCheckpointCert = invariant('StableCheckpointCert', ({ nodes, shared: { checkpoints } }) => {
    for (const { self, node } of honestOf(nodes)) {
      // Skip this check unless the trace is exact. Otherwise a cut may include a relayed proof, but not the steps in
      // which its signers signed it.
      if (node.low === 0 || bounds.trace === 'any') continue;
      const stable = { sequence: node.low, history: historyOf(node, node.low) };
      const signed = checkpoints.find(
        (each) => each.sequence === node.low && isSameHistory(each.history, stable.history),
      );
      // For a trace, find the signers from the checkpoints that each replica remembers, because no `Facts` about
      // signatures are kept. A replica that remembers only later checkpoints may have signed too.
      const mayHaveSigned = (other: Replica): boolean =>
        hasTaken(other, stable) || (other.taken?.[0]?.sequence ?? 0) > node.low;
      const count = isTraced
        ? honestOf(nodes).filter((other) => mayHaveSigned(other.node)).length
        : (signed?.replicas.length ?? 0);
      if (count + nodes.length - honestOf(nodes).length < quorum) {
        return `checkpoint ${node.low} of ${nodeName(self)} has CHECKPOINTs from only ${count} of the honest replicas`;
      }
    }
    return undefined;
  });

  const trusted = setting.defect === 'client-trusts-f-replies' ? faulty : weak;
  const replyCertificate = invariant('ReplyCertificate', ({ nodes }) => {
    // Skip the invariant with more than f traitors: no rule can protect clients then.
    if (traitors > faulty) return undefined;
    for (const request of setting.requests) {
      const results = honestOf(nodes).map(({ node }) => node.service.indexOf(request));
      const accepted = [...new Set(results)].filter(
        (result) => result >= 0 && results.filter((other) => other === result).length + traitors >= trusted,
      );
      if (accepted.length > 1) return `clients accept different results of ${requestName(request)}`;
      if (traitors >= trusted)
        return `a client accepts a result of ${requestName(request)} that only ${traitors} traitor sent`;
    }
    return undefined;
  });

  return [
    agreement,
    appliedContiguous,
    exactlyOnce,
    validity,
    preparedUnique,
    committedImpliesPrepared,
    newViewJustified,
    stableCheckpointCert,
    replyCertificate,
  ];
}

/** What a replica has committed or executed. */
function decisionsOf({ executed, committed, slots }: Replica) {
  return [...entriesOf(executed), ...committed, ...slots.filter(({ phase }) => phase === 'committed')];
}

/** What a replica has committed, with the view. Requests whose view is unknown are left out. */
function committedBy(node: Replica): Certificate[] {
  const here = node.slots.filter(({ phase }) => phase === 'committed');
  const known = (decision: Decision): decision is Decision & { readonly view: number } => decision.view !== null;
  return [
    ...[...entriesOf(node.executed), ...node.committed].filter(known),
    ...here.map(({ sequence, digest }) => ({ sequence, view: node.view, digest })),
  ];
}

/** Two certificates with different digests for the same view and sequence number. */
function conflict(certificates: readonly Certificate[]) {
  const sorted = certificates.toSorted((left, right) => left.sequence - right.sequence || left.view - right.view);
  for (const [index, one] of sorted.entries()) {
    const other = sorted[index + 1];
    if (other?.sequence === one.sequence && other.view === one.view && other.digest !== one.digest)
      return [one, other] as const;
  }
  return undefined;
}

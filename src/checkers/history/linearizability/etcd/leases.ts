import { getOrAdd } from '../../../../core/kernel/maps.js';
import type { EtcdOperation } from './contradiction.js';

interface Lease {
  readonly grants: EtcdOperation[];
  readonly revokes: EtcdOperation[];
  /** Keys that some request puts with this lease. */
  readonly keys: Set<string>;
  /** The subset of {@link keys} for which it is uncertain whether one of those puts took effect. */
  readonly hidden: Set<string>;
}

/** The requests of a history by the lease that they name. */
export class RequestsByLease {
  private readonly byId = new Map<string, Lease>();
  private readonly leased = new Set<string>();

  constructor(operations: readonly EtcdOperation[]) {
    for (const operation of operations) {
      const { input } = operation;
      if (input.f === 'lease-grant') this.of(input.lease).grants.push(operation);
      if (input.f === 'lease-revoke') this.of(input.lease).revokes.push(operation);
    }
    for (const operation of operations) {
      const { input, output } = operation;
      if (input.f !== 'txn') continue;
      for (const step of [...input.then, ...input.otherwise]) {
        if (step.kind !== 'put' || step.lease === '') continue;
        const { keys, hidden } = this.of(step.lease);
        keys.add(step.key);
        this.leased.add(step.key);
        if (output?.txn === undefined || !this.outlasts(step.lease, operation)) hidden.add(step.key);
      }
    }
  }

  of(id: string): Lease {
    return getOrAdd(this.byId, id, () => ({ grants: [], revokes: [], keys: new Set(), hidden: new Set() }));
  }

  /**
   * Whether the lease is "loose": the revisions do not determine when it exists, for example because it was granted
   * twice. etcd's tests have no such leases, because each grant returns a new id.
   */
  readonly isLoose = (id: string): boolean => {
    const { grants, revokes } = this.of(id);
    const [grant] = grants;
    if (grant === undefined) return false;
    const { return: granted, output } = grant;
    if (grants.length > 1 || granted === undefined) return true;
    return revokes.some((revoke) => revoke.call <= granted && revoke.output?.revision === output?.revision);
  };

  /** Whether some request puts the key with a lease. */
  isLeased(key: string): boolean {
    return this.leased.has(key);
  }

  /** Number of loose leases that puts use. */
  get loose(): number {
    return [...this.byId].filter(([id, { keys }]) => keys.size > 0 && this.isLoose(id)).length;
  }

  /** Whether the lease exists during the whole operation. */
  outlasts(id: string, { call, return: returned = Number.POSITIVE_INFINITY }: EtcdOperation): boolean {
    const { grants, revokes } = this.of(id);
    return grants.some((grant) => (grant.return ?? call) < call) && revokes.every((revoke) => revoke.call > returned);
  }
}

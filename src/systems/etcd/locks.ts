import { outcomes, sleep, usFromMs, z } from 'assay/plugin';
import { encodeText, encodeValue, rangeSchema } from './api.js';
import { grantLease, revokeLease } from './leases.js';
import type { EtcdContext, OperationHandlers } from './operations.js';

const acquireSchema = z.object({ ttlMs: z.number() });
const holdSchema = z.object({ forMs: z.number() });
const acquiredSchema = z.object({
  header: z.object({ revision: z.coerce.number() }),
  succeeded: z.boolean().default(false),
});

/**
 * Locks: a key that exists while the lock is held, attached to the holder's lease. Its revision is the fencing token.
 * Only one client can create the key.
 */
export function lockOperations({ clock }: EtcdContext): OperationHandlers {
  return {
    async acquire(member, { key: name, value }) {
      const { ttlMs } = acquireSchema.parse(value);
      const key = encodeText(name);
      // Check first, to avoid creating a lease for an attempt that would fail anyway.
      const { kvs } = await member.read('/v3/kv/range', { key, keys_only: true }, rangeSchema);
      if (kvs.length > 0) return outcomes.fail(HELD);
      const lease = await grantLease(member, ttlMs);
      const compare = [{ key, target: 'VERSION', result: 'EQUAL', version: '0' }];
      const success = [{ request_put: { key, value: encodeValue(lease.id), lease: lease.id } }];
      const { header, succeeded } = await member.write('/v3/kv/txn', { compare, success }, acquiredSchema);
      if (!succeeded) return outcomes.fail(HELD);
      return outcomes.ok({ lease: lease.id, token: header.revision, ttlMs: lease.ttlMs });
    },
    async hold(_, { value }) {
      await sleep(clock, usFromMs(holdSchema.parse(value).forMs));
      return outcomes.ok();
    },
    release: (member, { value }) => revokeLease(member, value),
  };
}

const HELD = 'another client holds the lock';

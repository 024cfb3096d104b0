import { outcomes, type Value, z } from 'assay/plugin';
import { decodeText, doneSchema, encodeText, encodeValue, type MemberClient, prefixRange, rangeSchema } from './api.js';
import type { EtcdContext, OperationHandlers } from './operations.js';

// In etcd's JSON, 64-bit numbers are strings and fields that are zero are omitted, hence the coercion and the default.
const leaseSchema = z.object({ ID: z.string(), TTL: z.coerce.number().default(0) });
const renewedSchema = z.object({ result: z.object({ TTL: z.coerce.number().default(0) }) });
const registeredSchema = z.object({ instance: z.string(), ttlMs: z.number() });
const heldSchema = z.object({ lease: z.string() });

/** Service instances: keys attached to a lease, with the service's name as their prefix. */
export function serviceInstanceOperations({ options }: EtcdContext): OperationHandlers {
  return {
    async register(member, { key: service, value }) {
      const { instance, ttlMs } = registeredSchema.parse(value);
      const lease = await grantLease(member, ttlMs);
      const body = { key: encodeText(`${service}/${instance}`), value: encodeValue(instance), lease: lease.id };
      await member.write('/v3/kv/put', body, doneSchema);
      return outcomes.ok({ lease: lease.id, ttlMs: lease.ttlMs });
    },
    async renew(member, { value }) {
      const body = { ID: heldSchema.parse(value).lease };
      // Send the renewal as a read, so that it can be retried on any member. etcd's own client retries it too.
      const { result } = await member.read('/v3/lease/keepalive', body, renewedSchema);
      return outcomes.ok({ ttlMs: result.TTL * 1000 });
    },
    unregister: (member, { value }) => revokeLease(member, value),
    async discover(member, { key: service }) {
      const prefix = `${service}/`;
      const body = { ...prefixRange(prefix), keys_only: true, serializable: options.reads === 'serializable' };
      const { kvs } = await member.read('/v3/kv/range', body, rangeSchema);
      return outcomes.ok(kvs.map(({ key }) => decodeText(key).slice(prefix.length)));
    },
  };
}

/**
 * Creates a lease. Its TTL is in whole seconds, and etcd raises it to at least 1.5 election timeouts. The request is
 * safe to retry: a lost answer only leaves a lease without keys, which no client notices.
 */
export async function grantLease(
  member: MemberClient,
  ttlMs: number,
): Promise<{ readonly id: string; readonly ttlMs: number }> {
  const { ID, TTL } = await member.read('/v3/lease/grant', { TTL: String(Math.ceil(ttlMs / 1000)) }, leaseSchema);
  return { id: ID, ttlMs: TTL * 1000 };
}

/** Ends a lease and deletes its keys. */
export async function revokeLease(member: MemberClient, value: Value | undefined) {
  try {
    await member.write('/v3/lease/revoke', { ID: heldSchema.parse(value).lease }, doneSchema);
  } catch (error) {
    // Treat a missing lease as success: it has already expired, and its keys are gone.
    if (!(error instanceof Error && error.message.includes('requested lease not found'))) throw error;
  }
  return outcomes.ok();
}

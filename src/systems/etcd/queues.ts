import { outcomes } from 'assay/plugin';
import { decodeText, decodeValue, prefixRange, rangeSchema } from './api.js';
import type { EtcdContext, OperationHandlers } from './operations.js';
import { putRequest, unchangedSince } from './updates.js';

/**
 * Queues as in etcd's recipes (contrib/recipes/queue.go): each value has its own key under the queue's prefix, and the
 * oldest key is dequeued first.
 */
export function queueOperations({ id }: EtcdContext): OperationHandlers {
  let enqueued = 0;
  return {
    async enqueue(member, { key, value = null }) {
      // Use a key that no other operation uses, so that the write needs no condition.
      const { operation } = putRequest(`${key}/${id}.${++enqueued}`, [value]);
      await member.txn({ compare: [], success: [operation] });
      return outcomes.ok();
    },
    async dequeue(member, { key }) {
      const first = { ...prefixRange(`${key}/`), sort_order: 'ASCEND', sort_target: 'CREATE', limit: '1' };
      for (;;) {
        const [next] = (await member.read('/v3/kv/range', first, rangeSchema)).kvs;
        if (next === undefined) return outcomes.ok(null);
        const { succeeded } = await member.txn({
          compare: [unchangedSince(decodeText(next.key), next.mod_revision)],
          success: [{ request_delete_range: { key: next.key } }],
        });
        if (succeeded) return outcomes.ok((decodeValue(next.value) as readonly [never])[0]);
        if (member.isLate) return outcomes.fail('other clients took each value first');
      }
    },
  };
}

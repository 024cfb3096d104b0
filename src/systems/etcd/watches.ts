import { outcomes, type Value, z } from 'assay/plugin';
import { decodeText, decodeValue, doneSchema, encodeText, encodeValue, prefixRange } from './api.js';
import type { OperationHandlers } from './operations.js';

/** How long a watch collects events, in milliseconds, unless it has a `lifeMs`. The final watches of a run collect for longer. */
const COLLECT_MS = { usual: 100, last: 1000 };

/**
 * etcd drops a progress request while the watch has not caught up, and lets watches catch up every 100 ms
 * (`progressIfSync` and `watchResyncPeriod` in watchable_store.go).
 */
const PROGRESS = { request: { progress_request: {} }, repeats: 6, gapMs: 40 } as const;

const publishSchema = z.record(z.string(), z.number().nullable());
const publishedSchema = z.object({
  header: z.object({ revision: z.coerce.number() }),
  responses: z.array(
    z.object({ response_delete_range: z.object({ deleted: z.coerce.number().default(0) }).optional() }),
  ),
});
const watchSchema = z.object({
  from: z.number(),
  until: z.number().optional(),
  progress: z.boolean().optional(),
  lifeMs: z.number().optional(),
});
const compactSchema = z.object({ revision: z.number() });
const eventSchema = z.object({
  type: z.enum(['PUT', 'DELETE']).default('PUT'),
  kv: z.object({ key: z.string(), value: z.string().default(''), mod_revision: z.coerce.number() }),
});
const messageSchema = z.object({
  // The message that tells of a compaction has the revision 0, which etcd's JSON leaves out.
  header: z.object({ revision: z.coerce.number().default(0) }),
  created: z.boolean().default(false),
  canceled: z.boolean().default(false),
  cancel_reason: z.string().default(''),
  compact_revision: z.coerce.number().default(0),
  events: z.array(eventSchema).default([]),
});

function isNotification({ created, canceled, events }: z.output<typeof messageSchema>): boolean {
  return !created && !canceled && events.length === 0;
}

/** Topics: groups of keys with the topic's name as their prefix, which clients change in transactions and watch. */
export function topicOperations(): OperationHandlers {
  return {
    async publish(member, { key: topic, value }) {
      const asked = Object.entries(publishSchema.parse(value));
      const success = asked.map(([item, written]) => {
        const key = encodeText(`${topic}/${item}`);
        return written === null
          ? { request_delete_range: { key } }
          : { request_put: { key, value: encodeValue(written) } };
      });
      const { header, responses } = await member.write('/v3/kv/txn', { success }, publishedSchema);
      // Leave out deletions of keys that did not exist: they change nothing and cause no event.
      const changed = asked.filter(
        ([, written], index) => written !== null || (responses[index]?.response_delete_range?.deleted ?? 0) > 0,
      );
      return outcomes.ok({ revision: header.revision, changed: changed.map(([item]) => item) });
    },
    async watch(member, { key: topic, value }) {
      const { from, until = 0, progress = false, lifeMs = COLLECT_MS.usual } = watchSchema.parse(value);
      const create = { create_request: { ...prefixRange(`${topic}/`), start_revision: String(from) } };
      const collectMs = until > 0 ? COLLECT_MS.last : lifeMs;
      const requests = progress ? [create, PROGRESS.request] : [create];
      let received = await member.stream('/v3/watch', requests, messageSchema, { collectMs });
      if (progress && !received.some((message) => message.canceled || isNotification(message))) {
        const repeated = [create, ...Array(PROGRESS.repeats).fill(PROGRESS.request)];
        const timing = { collectMs: (PROGRESS.repeats + 1) * PROGRESS.gapMs, bodyGapMs: PROGRESS.gapMs };
        received = await member.stream('/v3/watch', repeated, messageSchema, timing);
      }
      // Stop at the first progress notification. After it, "all future events received in this stream are guaranteed to
      // have a higher revision number" (rpc.proto), so the client need not wait for more.
      const notified = received.findIndex(isNotification);
      const messages = notified < 0 ? received : received.slice(0, notified);
      const events = messages
        .flatMap((message) => message.events)
        .map(({ type, kv }) => ({
          revision: kv.mod_revision,
          item: decodeText(kv.key).slice(topic.length + 1),
          value: type === 'DELETE' ? null : decodeValue(kv.value),
        }));
      const end = messages.find(({ canceled }) => canceled);
      const compacted = end?.compact_revision ?? 0;
      if (end && compacted === 0 && events.length === 0)
        return outcomes.fail(`the watch was cancelled: ${end.cancel_reason}`);
      const reached = received[notified]?.header.revision;
      const next = compacted || (reached ?? events.at(-1)?.revision ?? from - 1) + 1;
      if (next <= until) return outcomes.fail(`no event of revision ${until} has arrived yet`);
      const answer: Readonly<Record<string, Value>> = {
        events,
        next,
        ...(reached !== undefined && { progress: reached }),
      };
      return outcomes.ok(compacted > 0 ? { ...answer, compacted } : answer);
    },
    async compact(member, { value }) {
      try {
        const { revision } = compactSchema.parse(value);
        await member.write('/v3/kv/compaction', { revision: String(revision) }, doneSchema);
        return outcomes.ok();
      } catch (error) {
        if (error instanceof Error && error.message.includes('has been compacted')) return outcomes.fail(error.message);
        throw error;
      }
    },
  };
}

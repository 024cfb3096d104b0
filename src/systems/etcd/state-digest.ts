import { hash53, type NodeId, type Requests, type StateDigest, z } from 'assay/plugin';

const TIMEOUT_MS = 1000;

const header = z.object({ revision: z.coerce.number() });

const hashSchema = z.object({
  header,
  hash: z.number().default(0),
  /** -1 before the first compaction. */
  compact_revision: z.coerce.number().default(0),
});

const rangeSchema = z.object({
  header,
  count: z.coerce.number().default(0),
  more: z.boolean().default(false),
  kvs: z.array(z.record(z.string(), z.unknown())).default([]),
});

/** From the byte 0 to the byte 0, in base64, means all keys. The member answers from its own store, page by page. */
const OWN_KEYS = { key: 'AA==', range_end: 'AA==', serializable: true, limit: 500 } as const;

/**
 * A digest of a member's store at this revision, or at its latest.
 *
 * `HashKV` covers every revision of every key. But older releases do not offer it over HTTP, and after a compaction it
 * depends on how far that has got. The digest then covers the keys as they are at the revision.
 */
export async function readStateDigest(
  requests: Requests,
  node: NodeId,
  revision: number | undefined,
): Promise<StateDigest | undefined> {
  const post = (path: string, body: object) =>
    requests.request(node, {
      method: 'POST',
      path,
      body: { ...body, ...(revision && { revision }) },
      timeoutMs: TIMEOUT_MS,
    });
  const hashed = await post('/v3/maintenance/hashkv', {});
  if (hashed.kind !== 'answered') return undefined;
  const { data: whole } = hashSchema.safeParse(hashed.body);
  if (whole && whole.compact_revision <= 0)
    return { index: revision ?? whole.header.revision, digest: whole.hash, scope: 'HashKV' };
  let index = revision;
  let digest: number | undefined;
  for (let key: string = OWN_KEYS.key; ; ) {
    const range = await post('/v3/kv/range', { ...OWN_KEYS, key, ...(index && { revision: index }) });
    const { data } = rangeSchema.safeParse(range.kind === 'answered' ? range.body : undefined);
    if (!data) return undefined;
    // All pages are of one revision, although clients go on writing.
    index ??= data.header.revision;
    const keys = data.kvs.map((kv) => [kv.key, kv.value, kv.create_revision, kv.mod_revision, kv.version, kv.lease]);
    digest = hash53(JSON.stringify([digest ?? data.count, keys]));
    if (!data.more || keys.length === 0) return { index, digest };
    key = btoa(`${atob(String(data.kvs.at(-1)?.key))}\0`);
  }
}

import type { Reply, Request, Requests } from '../../src/core/ports/requests.js';

interface Entry {
  readonly value: string;
  readonly created: number;
  readonly modified: number;
}

type Fields = { readonly [field: string]: unknown };

/**
 * What happens to a request. The suffix of `lost-…` and `timed-out-…` says whether that was before or after etcd
 * executed it.
 */
export type Fate =
  | 'served'
  | 'refused'
  | 'dropped'
  | 'lost-before'
  | 'lost-after'
  | 'timed-out-before'
  | 'timed-out-after';

/**
 * The key-value part of etcd's JSON gateway, as far as the client uses it, on one store for all members: ranges, puts,
 * deletions and transactions with revisions.
 */
export class FakeEtcd implements Requests {
  private readonly entries = new Map<string, Entry>();
  private revision = 1;

  /** @param fate decides what happens to each request, and may delay it */
  constructor(private readonly fate: () => Fate | Promise<Fate> = () => 'served') {}

  async request(_: string, { path, body }: Request): Promise<Reply> {
    const fate = await this.fate();
    if (fate === 'refused') return { kind: 'refused', error: 'connection refused' };
    if (fate === 'dropped') return failed('raft proposal dropped');
    const answer = fate.endsWith('before') ? undefined : this.execute(path, body as Fields);
    if (fate.startsWith('lost')) return { kind: 'lost', error: 'no answer' };
    if (fate.startsWith('timed-out')) return failed('etcdserver: request timed out');
    return { kind: 'answered', status: 200, body: answer };
  }

  private execute(path: string, body: Fields): unknown {
    const revision = this.revision + 1;
    const answer = this.perform(path, body, revision);
    const header = { revision: String(this.revision) };
    return { header, ...answer };
  }

  private perform(path: string, body: Fields, revision: number): Fields {
    switch (path) {
      case '/v3/kv/range':
        return this.range(body);
      case '/v3/kv/put':
        this.put(body, revision);
        return {};
      case '/v3/kv/deleterange':
        this.remove(body, revision);
        return {};
      case '/v3/kv/txn': {
        const succeeded = ((body.compare ?? []) as Fields[]).every((each) => this.holds(each));
        const requests = ((succeeded ? body.success : body.failure) ?? []) as Fields[];
        const responses = requests.map((request) => {
          const [[kind, argument] = []] = Object.entries(request);
          const at = kind === 'request_put' ? 'put' : kind === 'request_range' ? 'range' : 'deleterange';
          return {
            [`response_${at === 'deleterange' ? 'delete_range' : at}`]: this.perform(
              `/v3/kv/${at}`,
              argument as Fields,
              revision,
            ),
          };
        });
        // Like etcd's gateway, without fields that are false or empty.
        return { ...(succeeded && { succeeded }), ...(responses.length > 0 && { responses }) };
      }
      default:
        throw new Error(`no ${path}`);
    }
  }

  private range({ key, range_end, sort_target, limit }: Fields): Fields {
    const [from, end] = [text(key), range_end === undefined ? undefined : text(range_end)];
    const found = [...this.entries].filter(([name]) =>
      end === undefined ? name === from : name >= from && name < end,
    );
    found.sort(([left, { created }], [right, other]) =>
      sort_target === 'CREATE' ? created - other.created : left < right ? -1 : 1,
    );
    const kvs = found.slice(0, Number(limit ?? found.length)).map(([name, { value, created, modified }]) => ({
      key: btoa(name),
      value,
      create_revision: String(created),
      mod_revision: String(modified),
    }));
    return kvs.length > 0 ? { kvs, count: String(found.length) } : {};
  }

  private put({ key, value }: Fields, revision: number): void {
    const name = text(key);
    const known = this.entries.get(name);
    if (known?.modified === revision) throw new Error('duplicate key given in txn request');
    this.entries.set(name, { value: String(value), created: known?.created ?? revision, modified: revision });
    this.revision = revision;
  }

  private remove({ key }: Fields, revision: number): void {
    if (this.entries.delete(text(key))) this.revision = revision;
  }

  private holds({ key, target, mod_revision, value, version }: Fields): boolean {
    const held = this.entries.get(text(key));
    if (target === 'MOD') return String(held?.modified ?? 0) === mod_revision;
    if (target === 'VALUE') return held?.value === value;
    if (target === 'VERSION' && version === '0') return held === undefined;
    throw new Error(`no comparison of ${target}`);
  }
}

function text(base64: unknown): string {
  return atob(String(base64));
}

function failed(error: string): Reply {
  return { kind: 'answered', status: 503, body: { error, message: error, code: 14 } };
}

import type { PartialMessage } from 'assay/plugin';

export type Request = Extract<PartialMessage, { readonly type: 'RequestVote' | 'AppendEntries' }>;

/** At least this many requests are remembered. */
const MOST = 4096;

/** The requests delivered to one process, keyed by what identifies them in a response. */
export class OpenRequests<Asked = Request> {
  /**
   * `request` is undefined while several open requests share a key, which happens because a restarted node reuses its
   * `msg_id`s.
   */
  private readonly byKey = new Map<string, { request: Asked | undefined; waiting: number }>();

  delivered(key: string, request: Asked): void {
    const open = this.byKey.get(key);
    if (open === undefined) this.byKey.set(key, { request, waiting: 1 });
    else {
      if (open.request !== request) open.request = undefined;
      open.waiting++;
    }
    if (this.byKey.size < 2 * MOST) return;
    for (const old of [...this.byKey.keys()].slice(0, MOST)) this.byKey.delete(old);
  }

  has(key: string): boolean {
    return this.byKey.has(key);
  }

  /** The request that a response with this key would answer, if that is unambiguous. */
  peek(key: string): Asked | undefined {
    return this.byKey.get(key)?.request;
  }

  answered(key: string): Asked | undefined {
    const open = this.byKey.get(key);
    if (open !== undefined && --open.waiting === 0) this.byKey.delete(key);
    return open?.request;
  }
}

export function isId(value: unknown): value is number | string {
  return typeof value === 'number' || (typeof value === 'string' && value !== '' && value.length < 100);
}

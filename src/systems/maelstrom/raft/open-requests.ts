import type { PartialMessage } from 'assay/plugin';

export type Request = Extract<PartialMessage, { readonly type: 'RequestVote' | 'AppendEntries' }>;

/** Requests that are remembered, at least. */
const MOST = 4096;

/** The requests that were delivered to one process, by what their answers will say about them. */
export class OpenRequests {
  /** `request` is undefined while several with the same key wait: a restarted node uses its `msg_id`s again. */
  private readonly byKey = new Map<string, { request: Request | undefined; waiting: number }>();

  delivered(key: string, request: Request): void {
    const open = this.byKey.get(key);
    if (open === undefined) this.byKey.set(key, { request, waiting: 1 });
    else {
      if (open.request !== request) open.request = undefined;
      open.waiting++;
    }
    if (this.byKey.size < 2 * MOST) return;
    for (const old of [...this.byKey.keys()].slice(0, MOST)) this.byKey.delete(old);
  }

  /** The request that an answer with this key would be to, if that is certain. */
  peek(key: string): Request | undefined {
    return this.byKey.get(key)?.request;
  }

  answered(key: string): Request | undefined {
    const open = this.byKey.get(key);
    if (open !== undefined && --open.waiting === 0) this.byKey.delete(key);
    return open?.request;
  }
}

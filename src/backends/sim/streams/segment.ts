/** What is sent reliably and in order: the connection request, data, a half-close, and keep-alive probes. */
export type Payload = 'open' | 'end' | 'probe' | Uint8Array;

/** What the simulator's TCP sends. Each end numbers its payloads from 0, and not their bytes. */
export type Segment =
  | { readonly kind: 'data'; readonly number: number; readonly payload: Payload }
  | { readonly kind: 'ack'; readonly next: number }
  | { readonly kind: 'reset' };

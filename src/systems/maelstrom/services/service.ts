import type { Body } from '../message.js';

/** A service, such as `lin-kv`: a node that the harness provides and the user's nodes can call. */
export interface Service {
  /** The answer to a request of `src`, without `in_reply_to`. A bad request gets an error. */
  answer(src: string, request: Body): Body;
}

const NOT_SUPPORTED = 10;
export const MALFORMED_REQUEST = 12;

export const errorBody = (code: number, text: string): Body => ({ type: 'error', code, text });

/** The answer to a request whose type is none of `known`. */
export function unknownRequest({ type }: Body, known: string): Body {
  return typeof type === 'string'
    ? errorBody(NOT_SUPPORTED, `this service answers ${known}, not ${type}`)
    : errorBody(MALFORMED_REQUEST, `the request has no type; this service answers ${known}`);
}

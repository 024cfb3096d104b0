import { canonicalJson } from 'assay/plugin';
import type { Body } from '../message.js';
import { errorBody, MALFORMED_REQUEST, type Service, unknownRequest } from './service.js';

/** A key or a value as canonical JSON: equal values have equal texts. */
export type CanonicalJson = string;

export type KeyValueRequest = { readonly key: CanonicalJson } & (
  | { readonly type: 'read' }
  | { readonly type: 'write'; readonly to: CanonicalJson }
  | { readonly type: 'cas'; readonly from: CanonicalJson; readonly to: CanonicalJson; readonly creates: boolean }
);

/** What a request does to a key. */
export interface KeyEffect {
  readonly answer: Body;
  readonly written?: CanonicalJson;
}

const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

/** A service that understands `read`, `write` and `cas`. `serve` chooses the state against which a request runs. */
export function keyValueService(serve: (request: KeyValueRequest, src: string) => Body): Service {
  return {
    answer(src, body) {
      try {
        const request = parse(body);
        return request === undefined ? unknownRequest(body, 'read, write and cas') : serve(request, src);
      } catch (thrown) {
        if (!(thrown instanceof RangeError)) throw thrown;
        return errorBody(MALFORMED_REQUEST, 'a key or a value is nested too deeply');
      }
    },
  };
}

/** Parses a request. As in Maelstrom, a missing field is null, and everything except null and false counts as true. */
function parse(body: Body): KeyValueRequest | undefined {
  const { type } = body;
  const field = (name: string): CanonicalJson => canonicalJson(body[name] ?? null);
  switch (type) {
    case 'read':
      return { type, key: field('key') };
    case 'write':
      return { type, key: field('key'), to: field('value') };
    case 'cas': {
      const creates = (body.create_if_not_exists ?? false) !== false;
      return { type, key: field('key'), from: field('from'), to: field('to'), creates };
    }
    default:
      return undefined;
  }
}

/** @param current the value of the request's key, undefined if it has none */
export function effectOf(request: KeyValueRequest, current: CanonicalJson | undefined): KeyEffect {
  if (request.type === 'write') return { answer: { type: 'write_ok' }, written: request.to };
  if (request.type === 'cas' && (current === undefined ? request.creates : current === request.from)) {
    return { answer: { type: 'cas_ok' }, written: request.to };
  }
  if (current === undefined) return { answer: errorBody(KEY_DOES_NOT_EXIST, 'key does not exist') };
  if (request.type === 'read') return { answer: { type: 'read_ok', value: JSON.parse(current) } };
  const text = `current value ${edn(JSON.parse(current))} is not ${edn(JSON.parse(request.from))}`;
  return { answer: errorBody(PRECONDITION_FAILED, text) };
}

/**
 * Formats a value as Clojure prints it. The format matters, because some nodes parse the current value out of an
 * error's text.
 */
function edn(value: unknown): string {
  if (value === null) return 'nil';
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  if (typeof value !== 'object') return JSON.stringify(value);
  const entries = Object.entries(value).map(([key, part]) => `${edn(key)} ${edn(part)}`);
  return `{${entries.join(', ')}}`;
}

import { validateHeaderName, validateHeaderValue } from 'node:http';
import type { Request } from '../core/ports/requests.js';

/** A request in the form in which it is sent on the wire. */
export interface EncodedRequest {
  readonly method: string;
  /** Keyed by lower-case name. */
  readonly headers: Readonly<Record<string, string>>;
  readonly payload: Buffer | undefined;
  /** The rest of the body. Each part is sent after the request's `bodyGapMs`. */
  readonly laterParts: readonly Buffer[];
}

/** @throws Error if HTTP cannot carry the request */
export function encodeRequest(request: Request): EncodedRequest {
  if (!/^[\w-]+$/.test(request.method)) throw new Error(`${JSON.stringify(request.method)} is not an HTTP method`);
  const method = request.method.toUpperCase();
  const [type, payload, ...laterParts] = encodeBody(request) ?? [];
  const headers: Record<string, string> = type === undefined ? {} : { 'content-type': type };
  for (const [name, value] of Object.entries(request.headers ?? {})) {
    validateHeaderName(name);
    validateHeaderValue(name, value);
    headers[name.toLowerCase()] = value;
  }
  const bytes = laterParts.reduce((sum, { length }) => sum + length, payload?.length ?? 0);
  if (method !== 'GET' || payload !== undefined) headers['content-length'] = String(bytes);
  // Otherwise Go's server reads the whole body before it answers.
  if (laterParts.length > 0) headers.connection = 'close';
  return { method, headers, payload, laterParts };
}

function encodeBody({
  body,
  rawBody,
  moreBodies = [],
  bodyGapMs,
}: Request): [type: string, ...parts: Buffer[]] | undefined {
  if (body !== undefined) {
    if (rawBody !== undefined) throw new Error('a request has either `body` or `rawBody`, not both');
    const lines = [body, ...moreBodies].map((each) => JSON.stringify(each));
    const parts = bodyGapMs ? lines.map((line) => `${line}\n`) : [lines.join('\n')];
    return ['application/json', ...parts.map((part) => Buffer.from(part))];
  }
  if (rawBody === undefined) return undefined;
  if (typeof rawBody === 'string') return ['text/plain; charset=utf-8', Buffer.from(rawBody)];
  if (rawBody instanceof URLSearchParams) return ['application/x-www-form-urlencoded', Buffer.from(String(rawBody))];
  return ['application/octet-stream', Buffer.from(rawBody)];
}

/** Parsed JSON, or the text if it is not JSON. Undefined for an empty body. */
export function decodeBody(contentType: string | undefined, text: string): unknown {
  if (text.length === 0) return undefined;
  if (!contentType?.includes('json')) return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

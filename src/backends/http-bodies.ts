import type { Request } from '../ports/requests.js';

/** The text of a request's body: lines of JSON. Undefined if it has none. */
export function encodeBody({ body, moreBodies = [] }: Pick<Request, 'body' | 'moreBodies'>): string | undefined {
  return body === undefined ? undefined : [body, ...moreBodies].map((each) => JSON.stringify(each)).join('\n');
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

import type { Operation, Outcome, Value } from '../../../core/history/events.js';
import { isObject } from '../../../core/kernel/is-object.js';

/** What a client program is asked. A node is named by its address, `host:port`. */
export interface Request extends Omit<Operation, 'node'> {
  readonly id: number;
  readonly client: string;
  readonly timeoutMs: number;
  /** The nodes that it may ask, in the order in which to try them. */
  readonly nodes: readonly string[];
  /** The node that the operation is meant for. */
  readonly node?: string | undefined;
  readonly prepared?: unknown;
}

/** What a line of its stdout means. */
export type ParsedLine =
  | { readonly kind: 'ready' }
  | { readonly kind: 'log' }
  | { readonly kind: 'nonsense'; readonly why: string }
  | { readonly kind: 'answer'; readonly id: number; readonly outcome: Outcome; readonly node: string | undefined };

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const LONG_INTEGER = /^-?\d{16,}$/;

/** Writes the requests for a client program, and reads its lines. */
export class LineCodec {
  /** The integers that were read as texts, in quotes. They go back as numbers, as a lease does. */
  private readonly integers = new Set<string>();

  /**
   * The order of the fields is fixed, and the line is ASCII without spaces. So a program without a library for JSON finds
   * each field with a pattern.
   */
  request({ id, client, timeoutMs, nodes, node, f, key, prepared, value }: Request): Uint8Array {
    const text = JSON.stringify({ id, client, timeoutMs, nodes, node, f, key, prepared, value });
    const unquoted = (token: string): string => (this.integers.has(token) ? token.slice(1, -1) : token);
    return bytesOf(this.integers.size === 0 ? text : text.replace(STRING_OR_NUMBER, unquoted));
  }

  close(client: string): Uint8Array {
    return bytesOf(JSON.stringify({ close: client }));
  }

  /** Libraries print banners and logs, also as JSON. So only an object with `id` and `type` counts as an answer. */
  read(line: string): ParsedLine {
    const text = line.trim();
    if (!text.startsWith('{')) return { kind: 'log' };
    let json: unknown;
    try {
      json = JSON.parse(this.withoutRounding(text));
    } catch {
      return /^\{\s*["']?id\b/.test(text) ? { kind: 'nonsense', why: 'is no JSON' } : { kind: 'log' };
    }
    if (!isObject(json) || json.type === undefined) return { kind: 'log' };
    if (json.type === 'ready') return { kind: 'ready' };
    const id = typeof json.id === 'string' || typeof json.id === 'number' ? Number(json.id) : Number.NaN;
    const outcome = outcomeOf(json);
    if (json.id === undefined || (!outcome && !Number.isInteger(id))) return { kind: 'log' };
    if (!outcome) return { kind: 'nonsense', why: 'has another `type` than "ok", "fail" or "unknown"' };
    return { kind: 'answer', id, outcome, node: typeof json.node === 'string' ? json.node : undefined };
  }

  /** Puts quotes around each integer that a number would change. Two different ids could otherwise become equal. */
  private withoutRounding(text: string): string {
    if (!/\d{16}/.test(text)) return text;
    return text.replace(STRING_OR_NUMBER, (token) => {
      if (!LONG_INTEGER.test(token) || String(Number(token)) === token) return token;
      this.integers.add(`"${token}"`);
      return `"${token}"`;
    });
  }
}

function outcomeOf({ type, value, error }: Readonly<Record<string, unknown>>): Outcome | undefined {
  if (type === 'ok') return value === undefined ? { type } : { type, value: value as Value };
  const reason = typeof error === 'string' ? error : JSON.stringify(error ?? undefined);
  if (type === 'fail') return { type, error: reason || 'no reason given' };
  return type === 'unknown' || type === 'info' ? { type: 'info', error: reason || 'no reason given' } : undefined;
}

function bytesOf(json: string): Uint8Array {
  const escaped = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return Buffer.from(`${json.replace(/[^ -~]/g, escaped)}\n`, 'latin1');
}

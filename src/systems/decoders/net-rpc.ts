import type { ConnectionEnd, ConnectionReader, NamedMessage } from '../../core/contracts/peer-messages.js';
import { gobValues } from './gob.js';
import { httpReader } from './http.js';
import { jsonReader } from './json.js';
import { jsonValues, opensJson } from './json-values.js';
import { isRecord, namedBody } from './named.js';

/** Reads Go's `net/rpc`, with gob or JSON, on its own port or after the CONNECT of `rpc.DialHTTP`. */
export function netRpcReader(): ConnectionReader {
  const calls = byFirstByte((byte) => (opensJson(byte) ? jsonReader(jsonValues()) : gobCalls()));
  // gob begins with the length of its header's type, which is less than a letter.
  return byFirstByte((byte) => (/[A-Z]/.test(String.fromCharCode(byte)) ? httpReader(() => undefined, calls) : calls));
}

function byFirstByte(choose: (byte: number) => ConnectionReader): ConnectionReader {
  let read: ConnectionReader | undefined;
  return (bytes, writer) => {
    if (bytes[0] !== undefined) read ??= choose(bytes[0]);
    return read?.(bytes, writer) ?? [];
  };
}

/** Each call and each answer is two values: a header, then the arguments or the reply. */
function gobCalls(): ConnectionReader {
  const read = gobValues();
  const headers = new Map<ConnectionEnd, Record<string, unknown>>();
  return (bytes, writer) =>
    read(bytes, writer).flatMap((value): NamedMessage[] => {
      const header = headers.get(writer);
      if (header === undefined) {
        if (!isRecord(value) || typeof value.ServiceMethod !== 'string' || typeof value.Seq !== 'number')
          throw new Error("the bytes are Go's gob, but not net/rpc");
        headers.set(writer, value);
        return [];
      }
      headers.delete(writer);
      const call = header.Seq as number;
      if (!('Error' in header)) return [{ body: namedBody(value, header.ServiceMethod as string), asks: call }];
      return [{ body: header.Error ? { type: 'error' } : namedBody(value), answers: call }];
    });
}

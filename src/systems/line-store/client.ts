import {
  type Client,
  type ClientContext,
  lineClient,
  type NodeId,
  outcomes,
  type Requests,
  type TcpConnection,
  tcpConnection,
  type Value,
} from 'assay/plugin';
import { storedValue } from '../shared/stored-value.js';

export const CLIENT_PORT = 8080;

export const OFFERED_OPERATIONS = ['read', 'write', 'cas', 'append', 'delete', 'large-values'];

/** A value spans a few chunks of a snapshot. With thousands of chunks, no follower would catch up in time. */
export function maxValueBytes({ chunkBytes = 1024 }: { readonly chunkBytes?: number }): number {
  return Math.min(100_000, Math.max(64, 5 * chunkBytes));
}

/** A client of the stores over openraft and Ratis. `programs/README.md` describes their protocol. */
export function storeClient(context: ClientContext<unknown>): Client {
  return lineClient(context, {
    request({ f, key, value = null }) {
      const values = f === 'read' ? [] : f === 'cas' ? (value as readonly Value[]) : [value];
      // The stores remove a key that gets null.
      return [f === 'delete' ? 'write' : f, ...[key, ...values].map(asWord)].join(' ');
    },
    outcome(answer, { f }) {
      if (answer === 'elsewhere') return 'elsewhere';
      if (answer === 'mismatch') return outcomes.casMismatch();
      if (!isOk(answer)) return outcomes.unknown(answer);
      return f === 'read' ? outcomes.ok(storedValue(answer.slice('ok '.length))) : outcomes.ok();
    },
  });
}

/** JSON without spaces. */
function asWord(value: Value | undefined): string {
  return JSON.stringify(value ?? null).replaceAll(' ', '\\u0020');
}

export function isOk(answer: string): boolean {
  return answer === 'ok' || answer.startsWith('ok ');
}

/** Sends one request on a connection of its own. If no answer arrives, it returns the reason instead. */
export async function requestOnce(
  requests: Requests,
  node: NodeId,
  request: string,
  timeoutMs = 5000,
): Promise<string> {
  let connection: TcpConnection | undefined;
  try {
    connection = await tcpConnection(requests, node, { timeoutMs });
    return await connection.ask(request);
  } catch (error) {
    return String(error);
  } finally {
    connection?.close();
  }
}

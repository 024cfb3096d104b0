import { HTTPParser } from 'http-parser-js';
import type { ConnectionEnd, DecodedMessage } from '../../core/contracts/peer-messages.js';

/** What precedes the body of a request or of a response. */
export interface HttpHead {
  /** The request's number within its connection. A response has the `exchange`, `method` and `url` of its request. */
  readonly exchange: number;
  readonly method: string;
  readonly url: string;
  /** Only a response has one. */
  readonly status?: number;
  /** By their names in lower case. */
  readonly headers: ReadonlyMap<string, string>;
}

/**
 * Gets a body piece by piece, without the sizes of its chunks, and returns the messages that a piece completes. The piece
 * with `isLast` is empty. It never comes if the body lasts as long as the connection.
 */
export type HttpBodyReader<Message = DecodedMessage> = (piece: Buffer, isLast: boolean) => readonly Message[];

type Reader<Message> = (bytes: Buffer, writer: ConnectionEnd) => readonly Message[];

/** The parser counts all bytes of a call towards its limit on the size of a head, so it gets no more at once. */
const MOST_BYTES_AT_ONCE = 16_384;
const MOST_UNANSWERED = 4096;
/** What tells the parser that no body follows a head, and that no more HTTP does. */
const NO_BODY = 1;
const NO_MORE_HTTP = 2;
const NOTHING = Buffer.alloc(0);

/**
 * Makes the reader of an HTTP/1 connection. `readBody` is called for each request and each final response; if it returns
 * undefined, the body is skipped. `readTunnel` gets all that follows a CONNECT or an accepted upgrade.
 *
 * @example
 * httpReader((head) => {
 *   if (head.url !== '/raft/stream') return undefined;
 *   const read = framed(readFrame);
 *   return (piece) => read(piece, 'listener');
 * });
 */
export function httpReader<Message = DecodedMessage>(
  readBody: (head: HttpHead) => HttpBodyReader<Message> | undefined,
  readTunnel?: Reader<Message>,
): Reader<Message> {
  const unanswered: HttpHead[] = [];
  const inTunnel = { opener: false, listener: false };
  let exchanges = 0;
  let messages: Message[] = [];
  const add = (more: readonly Message[] = []): void => {
    for (const message of more) messages.push(message);
  };

  function parserOf(writer: ConnectionEnd): InstanceType<typeof HTTPParser> {
    const parser = new HTTPParser(writer === 'opener' ? 'REQUEST' : 'RESPONSE');
    let body: HttpBodyReader<Message> | undefined;
    parser[HTTPParser.kOnHeadersComplete] = ({ method, url, statusCode: status, headers: list }) => {
      const headers = new Map<string, string>();
      for (let at = 0; at < list.length; at += 2) headers.set(String(list[at]).toLowerCase(), String(list[at + 1]));
      body = undefined;
      if (writer === 'opener') {
        const head = { exchange: exchanges++, method: String(HTTPParser.methods[method]), url, headers };
        if (unanswered.push(head) > MOST_UNANSWERED) throw new Error('too many HTTP requests have no answer');
        inTunnel.opener = head.method === 'CONNECT';
        if (inTunnel.opener) return NO_MORE_HTTP;
        body = readBody(head);
        return undefined;
      }
      if (status < 200 && status !== 101) return NO_BODY;
      // A server may answer an idle connection, with 408.
      const request = unanswered.shift();
      if (status === 101 || (request?.method === 'CONNECT' && status < 300)) {
        inTunnel.opener = inTunnel.listener = true;
        return NO_MORE_HTTP;
      }
      body = request && readBody({ ...request, status, headers });
      return request?.method === 'HEAD' || status === 204 || status === 304 ? NO_BODY : undefined;
    };
    parser[HTTPParser.kOnBody] = (piece, _, length) => {
      if (!Number.isInteger(length) || length < 1) throw new Error('an HTTP body has no valid length');
      add(body?.(piece, false));
    };
    parser[HTTPParser.kOnMessageComplete] = () => add(body?.(NOTHING, true));
    return parser;
  }

  const parsers = { opener: parserOf('opener'), listener: parserOf('listener') };
  return (bytes, writer) => {
    messages = [];
    let at = 0;
    while (at < bytes.length && !inTunnel[writer]) {
      const read = parsers[writer].execute(bytes, at, Math.min(bytes.length - at, MOST_BYTES_AT_ONCE));
      if (typeof read !== 'number') throw new Error('the bytes are not HTTP/1', { cause: read });
      at += read;
    }
    if (at < bytes.length) {
      if (readTunnel === undefined) throw new Error('the connection changes from HTTP/1 to another protocol');
      add(readTunnel(bytes.subarray(at), writer));
    }
    return messages;
  };
}

/** What has arrived of the answer to an HTTP/1.1 request. */
export interface HttpAnswer {
  readonly status: number;
  readonly contentType: string | undefined;
  readonly text: string;
  readonly isComplete: boolean;
  readonly isChunked: boolean;
  /** Whether the connection can carry no further request. */
  readonly endsConnection: boolean;
}

const BREAK = '\r\n';

/**
 * Parses a response that may be incomplete. Node's own parser works only on real sockets and in real time.
 *
 * @param hasEnded whether the server has closed the connection
 * @param isHeadOnly whether it answers a HEAD request: it then has no body, whatever its headers say
 * @returns undefined while the head is incomplete
 */
export function parseAnswer(
  bytes: Buffer,
  hasEnded: boolean,
  isHeadOnly = false,
): HttpAnswer | 'malformed' | undefined {
  const headEnd = bytes.indexOf(BREAK + BREAK);
  if (headEnd < 0) return undefined;
  const head = bytes.toString('latin1', 0, headEnd);
  const rest = bytes.subarray(headEnd + 2 * BREAK.length);
  const status = Number(/^HTTP\/1\.[01] (\d{3})/.exec(head)?.[1]);
  if (Number.isNaN(status)) return 'malformed';
  if (status < 200) return parseAnswer(rest, hasEnded, isHeadOnly);
  const header = (name: string) => new RegExp(`^${name}:(.*)$`, 'im').exec(head)?.[1]?.trim();
  const isChunked = /chunked/i.test(header('transfer-encoding') ?? '');
  const answer = (body: Buffer, isComplete: boolean) => ({
    status,
    contentType: header('content-type'),
    text: body.toString(),
    isComplete,
    isChunked,
    endsConnection: /^HTTP\/1\.0|^connection:.*close/im.test(head),
  });
  if (isHeadOnly) return answer(Buffer.alloc(0), true);
  if (isChunked) return answer(...joinChunks(rest));
  const length = status === 204 || status === 304 ? 0 : Number(header('content-length'));
  return Number.isNaN(length) ? answer(rest, hasEnded) : answer(rest.subarray(0, length), rest.length >= length);
}

function joinChunks(bytes: Buffer): [body: Buffer, isComplete: boolean] {
  const chunks: Buffer[] = [];
  for (let at = 0; ; ) {
    const lineEnd = bytes.indexOf(BREAK, at);
    const length = lineEnd < 0 ? Number.NaN : Number.parseInt(bytes.toString('latin1', at, lineEnd), 16);
    if (!(length > 0)) return [Buffer.concat(chunks), length === 0];
    at = lineEnd + BREAK.length;
    chunks.push(bytes.subarray(at, at + length));
    at += length + BREAK.length;
  }
}

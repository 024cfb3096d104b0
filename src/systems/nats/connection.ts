// The part of NATS's client protocol that requests need: https://docs.nats.io/reference/reference-protocols/nats-protocol
import { type NodeId, type Requests, type TcpConnection, tcpConnection } from 'assay/plugin';

export interface Login {
  readonly user: string;
  readonly pass: string;
}

interface Message {
  /** The code in the first line of the headers, if there is one. */
  readonly status: number | undefined;
  readonly headers: string;
  readonly body: string;
}

/** The status with which a server answers a request that it has passed to nobody. */
export const NO_RESPONDERS = 503;

/** An answer that reports an error. The connection stays usable. */
export class NatsError extends Error {
  /** @param code a message's status, or JetStream's `err_code` */
  constructor(
    readonly code: number,
    description: string,
  ) {
    super(description);
  }
}

/** A connection that carries one request at a time. */
export class NatsConnection {
  private sent = 0;

  private constructor(
    private readonly tcp: TcpConnection,
    private readonly inbox: string,
  ) {}

  static async open(requests: Requests, node: NodeId, timeoutMs: number, login?: Login): Promise<NatsConnection> {
    const tcp = await tcpConnection(requests, node, { port: 'nats', timeoutMs });
    try {
      const info = JSON.parse((await tcp.readLine()).replace(/^INFO /, ''));
      const connection = new NatsConnection(tcp, `_INBOX.${info.server_id}.${info.client_id}`);
      const settings = { verbose: false, headers: true, no_responders: true, ...login };
      tcp.write(`CONNECT ${JSON.stringify(settings)}\r\nSUB ${connection.inbox}.* 1\r\nPING\r\n`);
      while ((await connection.nextLine()) !== 'PONG') {}
      return connection;
    } catch (error) {
      tcp.close();
      throw error;
    }
  }

  /** @param header a line such as `Name: value` */
  async request(subject: string, body = '', header?: string): Promise<Message> {
    const replyTo = `${this.inbox}.${++this.sent}`;
    const headers = header === undefined ? '' : `NATS/1.0\r\n${header}\r\n\r\n`;
    const start = headers ? `HPUB ${subject} ${replyTo} ${headers.length}` : `PUB ${subject} ${replyTo}`;
    this.tcp.write(`${start} ${headers.length + Buffer.byteLength(body)}\r\n${headers}${body}\r\n`);
    const answer = await this.messageTo(replyTo);
    if (answer.status === NO_RESPONDERS) throw new NatsError(NO_RESPONDERS, 'no responders');
    return answer;
  }

  /** A request that JetStream answers in JSON. */
  async call(subject: string, body: string | object, header?: string): Promise<unknown> {
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    const answer = JSON.parse((await this.request(subject, text, header)).body);
    if (answer.error) throw new NatsError(answer.error.err_code, answer.error.description);
    return answer;
  }

  close(): void {
    this.tcp.close();
  }

  /** Skips answers to earlier requests, which several servers may give. */
  private async messageTo(wanted: string): Promise<Message> {
    for (;;) {
      const [verb, subject, ...words] = (await this.nextLine()).split(/ +/);
      if (verb !== 'MSG' && verb !== 'HMSG') continue;
      const [headerBytes, allBytes] = [verb === 'HMSG' ? Number(words.at(-2)) : 0, Number(words.at(-1))];
      const bytes = Buffer.from(await this.tcp.read(allBytes + '\r\n'.length));
      if (subject !== wanted) continue;
      const headers = bytes.toString('utf8', 0, headerBytes);
      const status = Number(/^NATS\/1.0 (\d+)/.exec(headers)?.[1]) || undefined;
      return { status, headers, body: bytes.toString('utf8', headerBytes, allBytes) };
    }
  }

  private async nextLine(): Promise<string> {
    const line = await this.tcp.readLine();
    if (line.startsWith('-ERR')) throw new Error(line);
    if (line === 'PING') this.pong();
    return line;
  }

  private pong(): void {
    try {
      this.tcp.write('PONG\r\n');
    } catch {
      // The next read reports the end of the connection. This error would claim that the request was not sent.
    }
  }
}

/** Connects for one call of JetStream's API. */
export async function callOnce(
  requests: Requests,
  node: NodeId,
  { api, body, login }: { readonly api: string; readonly body: string | object; readonly login?: Login },
): Promise<void> {
  const connection = await NatsConnection.open(requests, node, 2000, login);
  await connection.call(`$JS.API.${api}`, body).finally(() => connection.close());
}

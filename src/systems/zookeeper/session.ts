// The part of ZooKeeper's client protocol that Assay needs. The records are defined in its `zookeeper.jute`.
import { type NodeId, type Requests, type TcpConnection, tcpConnection } from 'assay/plugin';

export const SESSION_TIMEOUT_MS = 5000;
export const ANY_VERSION = -1;

const OPCODES = { create: 1, delete: 2, getData: 4, setData: 5, ping: 11, check: 13, multi: 14, reconfig: 16 } as const;
const PING_ID = -2;
/** The request's id, the server's last transaction, and an error code. */
const REPLY_HEADER_BYTES = 16;
/** In a `Stat`, four longs precede the version. */
const VERSION_OFFSET = 32;
/** A list with one entry, which gives all permissions to anyone. */
const OPEN_ACL = [1, 31, 'world', 'anyone'] as const;
const PERSISTENT = 0;

/** The error codes for a path that does not exist, has another version, or already exists. Nothing was changed. */
export const CONFLICT_CODES: readonly number[] = [-101, -103, -110];
const ERRORS: Readonly<Record<number, string>> = {
  [-4]: 'connection loss',
  [-8]: 'bad arguments',
  [-13]: 'no quorum of the new configuration is connected',
  [-14]: 'another reconfiguration is in progress',
  [-102]: 'not authorized',
  [-112]: 'the session has expired',
};

/** An int, a long, a boolean, or a string or buffer, which may be null. */
type Field = number | bigint | boolean | string | null;

/** A session on one connection. Requests may overlap: the server answers them in order. */
export class Session {
  private sent = 0;
  private lastReply: Promise<unknown> = Promise.resolve();

  private constructor(private readonly tcp: TcpConnection) {}

  /** @throws Error if the server does not serve, because it then closes the connection */
  static async open(requests: Requests, node: NodeId, timeoutMs: number): Promise<Session> {
    const session = new Session(await tcpConnection(requests, node, { port: 'zookeeper', timeoutMs }));
    const [protocol, lastZxid, id, password, isReadOnly] = [0, 0n, 0n, '\0'.repeat(16), false];
    await session.exchange([protocol, lastZxid, SESSION_TIMEOUT_MS, id, password, isReadOnly]);
    return session;
  }

  /** Undefined if the path does not exist. */
  async get(path: string): Promise<{ text: string; version: number } | undefined> {
    const reply = await this.call('getData', [path, false]);
    if (!reply) return undefined;
    const end = 4 + Math.max(0, reply.readInt32BE());
    return { text: reply.toString('utf8', 4, end), version: reply.readInt32BE(end + VERSION_OFFSET) };
  }

  /** False if the path exists. */
  async create(path: string, text: string): Promise<boolean> {
    return (await this.call('create', [path, text, ...OPEN_ACL, PERSISTENT])) !== undefined;
  }

  /** False if the path does not exist, or has another version. */
  async set(path: string, text: string, version: number): Promise<boolean> {
    return (await this.call('setData', [path, text, version])) !== undefined;
  }

  /** Does nothing if the path does not exist. */
  async delete(path: string): Promise<void> {
    await this.call('delete', [path, ANY_VERSION]);
  }

  /** Commits a transaction that changes nothing, which a majority must accept. */
  async commitNothing(): Promise<void> {
    const header = (opcode: number, isEnd: boolean): Field[] => [opcode, isEnd, -1];
    await this.call('multi', [...header(OPCODES.check, false), '/', ANY_VERSION, ...header(-1, true)]);
  }

  /** Adds or changes the server in the line `joining`, or removes the id `leaving`. False if `version` is outdated. */
  async reconfigure({ joining, leaving }: { joining?: string; leaving?: string }, version: number): Promise<boolean> {
    return (await this.call('reconfig', [joining ?? null, leaving ?? null, null, BigInt(version)])) !== undefined;
  }

  async ping(): Promise<void> {
    await this.call('ping', [], PING_ID);
  }

  close(): void {
    this.tcp.close();
  }

  /** The reply's body, or undefined after a conflict. */
  private async call(name: keyof typeof OPCODES, fields: Field[], id = ++this.sent): Promise<Buffer | undefined> {
    const reply = await this.exchange([id, OPCODES[name], ...fields]);
    const [answered, code] = [reply.readInt32BE(), reply.readInt32BE(REPLY_HEADER_BYTES - 4)];
    if (answered !== id) throw new Error(`the server answered request ${answered} in place of ${id}`);
    if (CONFLICT_CODES.includes(code)) return undefined;
    if (code !== 0) throw new Error(ERRORS[code] ?? `ZooKeeper's error ${code}`);
    return reply.subarray(REPLY_HEADER_BYTES);
  }

  private exchange(fields: readonly Field[]): Promise<Buffer> {
    this.tcp.write(withLength(Buffer.concat(fields.map(encode))));
    const read = async (count: number): Promise<Buffer> => Buffer.from(await this.tcp.read(count));
    const reply = this.lastReply.then(async () => await read((await read(4)).readInt32BE()));
    this.lastReply = reply;
    return reply;
  }
}

function encode(field: Field): Buffer {
  if (typeof field === 'string') return withLength(Buffer.from(field));
  if (typeof field === 'boolean') return Buffer.of(Number(field));
  const long = Buffer.alloc(8);
  long.writeBigInt64BE(BigInt(field ?? -1));
  return typeof field === 'bigint' ? long : long.subarray(4);
}

function withLength(bytes: Buffer): Buffer {
  return Buffer.concat([encode(bytes.length), bytes]);
}

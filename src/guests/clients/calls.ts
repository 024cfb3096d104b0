import { deserialize, serialize } from 'node:v8';
import { AssayError, type ErrorCode, messageOf } from '../../core/kernel/errors.js';
import type { Micros } from '../../core/kernel/units.js';

/** An error, serialized for the other process. */
interface Thrown {
  readonly message: string;
  readonly stack: string | undefined;
  readonly code?: ErrorCode;
  readonly wayOut?: string | undefined;
}

type Message = { readonly id: number; readonly timeUs: Micros } & (
  | { readonly name: string; readonly args: unknown[] }
  | { readonly value: unknown }
  | { readonly thrown: Thrown }
);

type Functions = Readonly<Record<string, (...args: never[]) => unknown>>;

interface Side {
  readonly functions: Functions;
  nowUs(): Micros;
  /** Called with the other side's time before each of its messages is handled. */
  onTime?(timeUs: Micros): void;
  send(line: string): void;
}

/** Remote calls in both directions between the simulator and the clients' process, one line per message. */
export class RemoteCalls<Theirs extends Functions> {
  private readonly open = new Map<number, { resolve(value: never): void; reject(error: Error): void }>();
  private lastId = 0;

  constructor(private readonly side: Side) {}

  call<Name extends keyof Theirs & string>(
    name: Name,
    ...args: Parameters<Theirs[Name]>
  ): Promise<Awaited<ReturnType<Theirs[Name]>>> {
    return new Promise((resolve, reject) => {
      const id = ++this.lastId;
      this.send({ id, name, args });
      this.open.set(id, { resolve, reject });
    });
  }

  receive(line: string): void {
    const message = deserialize(Buffer.from(line, 'base64')) as Message;
    this.side.onTime?.(message.timeUs);
    if ('name' in message) {
      void this.answer(message);
      return;
    }
    const call = this.open.get(message.id);
    this.open.delete(message.id);
    if ('value' in message) call?.resolve(message.value as never);
    else call?.reject(errorOf(message.thrown));
  }

  private async answer({ id, name, args }: Extract<Message, { name: string }>): Promise<void> {
    try {
      this.send({ id, value: await this.side.functions[name]?.(...(args as never[])) });
    } catch (error) {
      const own = error instanceof AssayError && { code: error.code, wayOut: error.wayOut };
      this.send({ id, thrown: { message: messageOf(error), stack: (error as Error | undefined)?.stack, ...own } });
    }
  }

  private send(message: { readonly id: number; readonly [field: string]: unknown }): void {
    this.side.send(`${serialize({ ...message, timeUs: this.side.nowUs() }).toString('base64')}\n`);
  }
}

function errorOf({ message, stack, code, wayOut }: Thrown): Error {
  return Object.assign(code ? new AssayError(code, message, wayOut) : new Error(message), stack && { stack });
}

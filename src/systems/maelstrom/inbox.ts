import type { TrackedMessage } from './message.js';

/** Once this many characters are queued for a node, they are delivered even if it is not ready. */
const MAX_HELD = 2 ** 20;

type Write = (message: TrackedMessage, line: string) => void;

/**
 * The messages from other nodes to one process. They are queued until it is ready, because few nodes expect a message
 * while they handle `init`.
 */
export class Inbox {
  private held: [TrackedMessage, string][] | undefined = [];
  private size = 0;

  constructor(private readonly write: Write) {}

  put(message: TrackedMessage, line: string): void {
    if (!this.held) {
      this.write(message, line);
      return;
    }
    this.held.push([message, line]);
    this.size += line.length;
    if (this.size > MAX_HELD) this.open();
  }

  open(): void {
    const { held } = this;
    if (!held) return;
    this.held = undefined;
    for (const [message, line] of held) this.write(message, line);
  }
}

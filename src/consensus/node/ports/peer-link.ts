import { connect, type Socket } from 'node:net';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Logger } from '../log.js';
import { cachedLookup } from './cached-lookup.js';
import { monotonicUs } from './clock.js';

/** Length of the longest line that a node sends or accepts, in characters. */
export const MAX_LINE_LENGTH = 32 * 1024 * 1024;
/** Number of messages kept while the peer is unreachable or slow. Beyond it, the oldest are dropped. */
const MAX_QUEUED = 256;
/**
 * While the socket buffers more unsent bytes than this, messages stay in the queue, where old ones can still be
 * dropped.
 */
const MAX_UNSENT_BYTES = 4 * 1024 * 1024;

/**
 * Timeouts of a link, in real milliseconds. They ensure that a link works again within about a second after a partition
 * heals. TCP alone would not: it doubles its wait after each loss, so a connection that was cut for a minute would stay
 * silent for another minute.
 */
export interface LinkTiming {
  /**
   * Timeout for the TCP connection, and again for the peer's welcome. It must exceed the round trip of any injected
   * delay.
   */
  readonly connectTimeoutMs: number;
  readonly pingIntervalMs: number;
  /** The connection is closed when the peer has been silent for this long. */
  readonly silenceTimeoutMs: number;
  /** Pause between connection attempts. It starts at `firstBackOffMs` and doubles up to `longestBackOffMs`. */
  readonly firstBackOffMs: number;
  readonly longestBackOffMs: number;
}

export const DEFAULT_LINK_TIMING: LinkTiming = {
  connectTimeoutMs: 1000,
  pingIntervalMs: 300,
  silenceTimeoutMs: 1500,
  firstBackOffMs: 20,
  longestBackOffMs: 250,
};

export interface PeerLinkOptions {
  readonly self: NodeId;
  readonly peer: NodeId;
  readonly host: string;
  readonly port: number;
  readonly timing: LinkTiming;
  readonly log: Logger;
}

/** The outgoing connection to one peer. It reconnects whenever it breaks. */
export class PeerLink {
  private readonly lookup = cachedLookup();
  private queue: unknown[] = [];
  private dropped = 0;
  private socket: Socket | undefined;
  /** Whether the peer has sent its welcome, so that messages may be sent. */
  private isUp = false;
  private backOffMs: number;
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;
  /** Whether the link's failure was logged already: each change is logged once, not each attempt. */
  private isReportedDown = false;

  constructor(private readonly options: PeerLinkOptions) {
    this.backOffMs = options.timing.firstBackOffMs;
  }

  open(): void {
    const { self, peer, host, port, timing } = this.options;
    const socket = connect({ host, port, noDelay: true, lookup: this.lookup });
    this.socket = socket;
    let heardUs = monotonicUs();
    let pingedUs = heardUs;
    let failure = 'closed by the peer';
    const giveUp = (reason: string) => {
      failure = reason;
      socket.destroy();
    };
    const attemptTimer = setTimeout(
      () => giveUp(`no connection within ${timing.connectTimeoutMs} ms`),
      timing.connectTimeoutMs,
    );
    socket.setEncoding('latin1');
    socket.on('connect', () => {
      attemptTimer.refresh();
      socket.write(`H${JSON.stringify({ from: self, to: peer })}\n`);
    });
    socket.on('data', () => {
      // No need to parse the data: the peer sends only W (welcome) and A (answer to a ping) here, and both show that it
      // is alive.
      heardUs = monotonicUs();
      if (this.isUp) return;
      clearTimeout(attemptTimer);
      this.isUp = true;
      this.backOffMs = timing.firstBackOffMs;
      if (this.isReportedDown) this.options.log('info', `connected to ${peer}`, { peer, dropped: this.dropped });
      this.isReportedDown = false;
      this.dropped = 0;
      this.flush();
    });
    socket.on('drain', () => this.flush());
    socket.on('error', (error) => {
      failure = error.message;
    });
    const watch = setInterval(() => {
      const nowUs = monotonicUs();
      // If this timer fires very late, this process itself was stalled (SIGSTOP, a busy machine). The silence is then
      // not the peer's fault, so its timeout starts again.
      const wasStalled = nowUs - pingedUs > 2000 * timing.pingIntervalMs;
      pingedUs = nowUs;
      if (!this.isUp) return;
      if (wasStalled) heardUs = nowUs;
      if (nowUs - heardUs > 1000 * timing.silenceTimeoutMs) giveUp(`silent for ${timing.silenceTimeoutMs} ms`);
      else socket.write('P\n');
    }, timing.pingIntervalMs);
    socket.on('close', () => {
      clearTimeout(attemptTimer);
      clearInterval(watch);
      this.isUp = false;
      if (this.isClosed) return;
      if (!this.isReportedDown) this.options.log('warn', `no connection to ${peer}: ${failure}`, { peer });
      this.isReportedDown = true;
      this.timer = setTimeout(() => this.open(), this.backOffMs);
      this.backOffMs = Math.min(this.backOffMs * 2, timing.longestBackOffMs);
    });
  }

  /** Queues the message for the next `flush`. */
  enqueue(message: unknown): void {
    this.queue.push(message);
    if (this.queue.length <= MAX_QUEUED) return;
    this.queue.shift();
    this.dropped++;
  }

  /** Sends the queued messages that the peer can take. The rest stays queued. */
  flush(): void {
    const { socket } = this;
    if (!this.isUp || !socket || this.queue.length === 0) return;
    let batch = '';
    let sent = 0;
    while (sent < this.queue.length && socket.writableLength + batch.length < MAX_UNSENT_BYTES) {
      const line = `M${JSON.stringify(this.queue[sent++])}\n`;
      if (line.length <= MAX_LINE_LENGTH) batch += line;
      else this.options.log('error', `a message of ${line.length} characters was dropped: it is too long`);
    }
    this.queue = this.queue.slice(sent);
    if (batch.length > 0) socket.write(batch);
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
    this.socket?.destroy();
  }
}

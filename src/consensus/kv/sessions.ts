import type { Outcome } from '../../core/history/events.js';
import { expiredIn, generationOf } from './generations.js';
import { changed, combine, EMPTY_HASH, hashOutcome, hashText, type StateHash } from './state-hash.js';

/** The latest command of one client, and its outcome. */
type Remembered = readonly [client: string, serial: number, outcome: Outcome];

/**
 * The sessions as a snapshot stores them. An element that is a number is the generation, which is omitted while it is
 * 0.
 */
export type SessionsState = readonly (Remembered | number)[];

interface Session {
  readonly clientHash: number;
  serial: number;
  outcome: Outcome;
  /** Hash of the client, the serial and the outcome; 0 before the first command. */
  hash: number;
}

const NOTHING_YET: Outcome = { type: 'ok' };

/**
 * Outcome of the latest command of each client session, so that a retry is not executed again (Raft thesis §6.3). Only
 * the latest is needed, because a client waits for each outcome before it sends its next command. The table is part of
 * the replicated state, so only applied commands change it. When it is full, it drops the session whose last command is
 * the earliest in the log, which is the same one on every replica.
 */
export class Sessions {
  private readonly latest = new Map<string, Session>();
  private total: StateHash = EMPTY_HASH;
  /**
   * Generation of the table: only clients whose name carries this number may open a session. {@link admit} raises it.
   */
  private generation = 0;

  constructor(private readonly capacity: number) {}

  static from(state: SessionsState, capacity: number): Sessions {
    const sessions = new Sessions(capacity);
    for (const each of state) {
      if (typeof each === 'number') sessions.beginGeneration(each);
      else sessions.remember(...each);
    }
    return sessions;
  }

  get size(): number {
    return this.latest.size;
  }

  get hash(): StateHash {
    return this.total;
  }

  /** The answer to a command that must not be executed, because it is old or a retry. Undefined for a new command. */
  answerWithoutExecuting(client: string, serial: number): Outcome | undefined {
    const known = this.latest.get(client);
    if (known === undefined) {
      // Serials start at 1. If the session is unknown but the serial is higher, the table must have dropped the
      // session.
      return serial > 1 ? { type: 'info', error: 'session-expired' } : undefined;
    }
    if (serial === known.serial) return known.outcome;
    return serial < known.serial ? { type: 'info', error: 'stale-serial' } : undefined;
  }

  /**
   * Decides whether a client may open a session. Call it before each command if clients name their own sessions.
   *
   * A session's first command may be replayed at any time, and must not reopen the session after it was dropped. So
   * only a client whose name carries the current generation may open a session, and the generation goes up as soon as
   * one of its sessions is dropped.
   *
   * @returns the outcome if the client has no session and may not open one, otherwise undefined
   */
  admit(client: string, serial: number): Outcome | undefined {
    const { latest, generation } = this;
    if (latest.has(client)) return undefined;
    if (serial > 1 || generationOf(client) !== generation) return expiredIn(generation);
    const [leastRecent = client] = latest.keys();
    if (latest.size >= this.capacity && generationOf(leastRecent) === generation) this.beginGeneration(generation + 1);
    return undefined;
  }

  /**
   * The `session-expired` outcome if {@link admit} will refuse all further commands of this client, otherwise
   * undefined.
   */
  refusalOf(client: string): Outcome | undefined {
    const { generation } = this;
    const isExpired = generation > 0 && !this.latest.has(client) && generationOf(client) < generation;
    return isExpired ? expiredIn(generation) : undefined;
  }

  private beginGeneration(generation: number): void {
    const hashOf = (number: number) => (number === 0 ? 0 : hashText(`generation ${number}`));
    this.total = changed(this.total, hashOf(this.generation), hashOf(generation));
    this.generation = generation;
  }

  latestOf(client: string): { readonly serial: number; readonly outcome: Outcome } | undefined {
    return this.latest.get(client);
  }

  remember(client: string, serial: number, outcome: Outcome): void {
    let session = this.latest.get(client);
    if (session === undefined) session = { clientHash: hashText(client), serial, outcome: NOTHING_YET, hash: 0 };
    else this.latest.delete(client);
    this.latest.set(client, session);
    const hash = combine(combine(session.clientHash, serial), hashOutcome(outcome));
    this.total = changed(this.total, session.hash, hash);
    session.serial = serial;
    session.outcome = outcome;
    session.hash = hash;
    if (this.latest.size > this.capacity) this.forgetLeastRecent();
  }

  private forgetLeastRecent(): void {
    for (const [client, { hash }] of this.latest) {
      this.latest.delete(client);
      this.total = changed(this.total, hash, 0);
      return;
    }
  }

  state(): SessionsState {
    const sessions = [...this.latest].map(([client, { serial, outcome }]): Remembered => [client, serial, outcome]);
    return this.generation === 0 ? sessions : [this.generation, ...sessions];
  }
}

import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { Operation, Outcome, Value } from '../../core/history/events.js';
import { Sessions, type SessionsState } from './sessions.js';
import { changed, type StateHash } from './state-hash.js';
import { type KvState, KvStore } from './store.js';

export interface StateMachineOptions {
  readonly maxSessions: number;
}

/** A serialized state, and the hash of the state machine that {@link StateMachine.decode} restores from it. */
export interface EncodedState {
  readonly data: string;
  readonly hash: StateHash;
}

/** What a protocol needs of the state machine that it replicates. */
export interface ReplicatedMachine {
  apply(command: ClientRequest): Outcome;
  /** Answers a read that has no entry in the log. */
  answerRead(key: string): Outcome;
  /** Equal on replicas that have applied the same log. */
  readonly hash: StateHash;
  readonly sessionCount: number;
  encode(): EncodedState;
}

/** The operation that opens a new session. Its outcome contains the session's number. */
export const REGISTER_CLIENT: Operation = { f: 'register-client' };

/** The key that counts the registered sessions. */
const REGISTERED = '#sessions';

export function registeredName(number: Value | undefined): string {
  return `#${number}`;
}

interface SnapshotText {
  readonly store: KvState;
  readonly sessions: SessionsState;
}

/** The state machine that applies the log: a key-value store that executes each command of a client session once. */
export class StateMachine implements ReplicatedMachine {
  private constructor(
    private readonly options: StateMachineOptions,
    private readonly store: KvStore,
    private readonly sessions: Sessions,
  ) {}

  static empty(options: StateMachineOptions): StateMachine {
    return new StateMachine(options, new KvStore(), new Sessions(options.maxSessions));
  }

  /** The state machine that {@link encode} wrote as `text`. An empty text gives an empty one. */
  static decode(text: string, options: StateMachineOptions): StateMachine {
    if (text === '') return StateMachine.empty(options);
    const { store, sessions } = JSON.parse(text) as SnapshotText;
    return new StateMachine(options, KvStore.from(store), Sessions.from(sessions, options.maxSessions));
  }

  apply({ operation, session }: ClientRequest): Outcome {
    if (session === undefined)
      return operation.f === REGISTER_CLIENT.f ? this.register() : this.store.execute(operation);
    const known = this.sessions.answerWithoutExecuting(session.client, session.serial);
    if (known !== undefined) return known;
    const outcome = this.store.execute(operation);
    this.sessions.remember(session.client, session.serial, outcome);
    return outcome;
  }

  /**
   * RegisterClient (thesis §6.3): opens a session under a name that was never used. The registration counts as the
   * session's command 1.
   *
   * The state machine picks the name so that no command runs twice: if clients picked it, a retry of a dropped
   * session's first command would look like a new session.
   */
  private register(): Outcome {
    const outcome = this.store.execute({ f: 'generate', key: REGISTERED });
    if (outcome.type === 'ok') this.sessions.remember(registeredName(outcome.value), 1, outcome);
    return outcome;
  }

  /** For clients that do not register: see {@link Sessions.admit}. Returns the outcome of a command that must not be applied. */
  admit(client: string, serial: number): Outcome | undefined {
    return this.sessions.admit(client, serial);
  }

  refusalOf(client: string): Outcome | undefined {
    return this.sessions.refusalOf(client);
  }

  /** The latest executed command of a client, and its outcome. */
  latestOf(client: string): { readonly serial: number; readonly outcome: Outcome } | undefined {
    return this.sessions.latestOf(client);
  }

  read(key: string): Value {
    return this.store.read(key);
  }

  answerRead(key: string): Outcome {
    return { type: 'ok', value: this.store.read(key) };
  }

  get sessionCount(): number {
    return this.sessions.size;
  }

  /** Equal on replicas that have applied the same log. Cheap to read, because every command updates it. */
  get hash(): StateHash {
    return changed(this.store.hash, 0, this.sessions.hash);
  }

  keys(): Iterable<string> {
    return this.store.keys();
  }

  /** A state machine with the keys that `belongs` accepts, and all sessions. */
  part(belongs: (key: string) => boolean): StateMachine {
    const store = KvStore.from(this.store.state().filter(([key]) => belongs(key)));
    return new StateMachine(this.options, store, Sessions.from(this.sessions.state(), this.options.maxSessions));
  }

  /** The whole state. Replicas that have applied the same log return the same text. */
  encode(): EncodedState {
    const data = JSON.stringify({ store: this.store.state(), sessions: this.sessions.state() } satisfies SnapshotText);
    return { data, hash: this.hash };
  }
}

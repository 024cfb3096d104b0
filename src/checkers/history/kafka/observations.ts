import type { InvokeEvent, ProcessId } from '../../../core/history/events.js';
import type { PairedOperation } from '../../../core/history/pairing.js';
import { canonicalJson } from '../../../core/kernel/canonical-json.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Micros } from '../../../core/kernel/units.js';
import {
  FINAL_POLL,
  fieldOf,
  isMicroOperationList,
  keysIn,
  lacksMessages,
  offsetsIn,
  type PolledMessages,
  parseResult,
  REWIND,
  sendsOf,
} from '../../models/kafka-operations.js';
import { ObservedLog, type Poll, type Send } from './log.js';

interface Client {
  assigned: readonly string[];
  /**
   * Whether the client used `subscribe`, so that the server chooses its keys. Its polls may then begin at any offset.
   */
  subscribes: boolean;
  /** For each key, the last poll that returned messages. */
  readonly polls: Map<string, Poll>;
  readonly sends: Map<string, Send>;
}

const newClient = (): Client => ({
  assigned: [],
  subscribes: false,
  polls: new Map(),
  sends: new Map(),
});

/** How often something was tried, and how often that succeeded. */
export class SuccessCount {
  tried = 0;
  succeeded = 0;

  add(succeeded: boolean): void {
    this.tried++;
    if (succeeded) this.succeeded++;
  }
}

/** Follows each client through a history, and records its observations in the {@link ObservedLog} of each key. */
export class LogObserver {
  readonly logs = new Map<string, ObservedLog>();
  readonly sends = new SuccessCount();
  readonly polls = new SuccessCount();
  readonly assigns = new SuccessCount();
  readonly commits = new SuccessCount();
  /**
   * Counts how often `list_committed_offsets` should have shown an earlier acknowledged commit, and how often it did.
   */
  readonly shownCommits = new SuccessCount();
  /** Successful operations whose result has no known shape. */
  readonly oddAnswers: PairedOperation[] = [];
  /** Number of successful polls whose messages are not recorded in the history. */
  unrecordedPolls = 0;
  /** Assay's final polls that have not succeeded. */
  readonly openFinalPolls = new Set<string>();
  /** From this time on, a poll may have committed offsets that the history does not show. */
  unknownCommitsFromUs: Micros = Number.POSITIVE_INFINITY;
  private readonly clients = new Map<ProcessId, Client>();
  private readonly lowestCommits = new Map<string, { readonly offset: number; readonly timeUs: Micros }>();
  private lastSendUs: Micros = Number.NEGATIVE_INFINITY;
  private lastCrashUs: Micros = Number.NEGATIVE_INFINITY;
  /**
   * The clients that run Jepsen's final polls. After the last send, each client crashes, and its successor is assigned
   * all keys.
   */
  private readonly finalClients = new Set<Client>();

  /** @throws UnreadableOperation */
  invoked(invoke: InvokeEvent): void {
    if (sendsOf(invoke).length > 0) {
      this.lastSendUs = invoke.timeUs;
      this.finalClients.clear();
    }
    if (invoke.f === 'crash') this.lastCrashUs = invoke.timeUs;
    if (invoke.f === FINAL_POLL) this.openFinalPolls.add(canonicalJson(invoke.value ?? null));
  }

  /** Called for every operation, at its completion or at the end of the history. */
  ended(operation: PairedOperation): void {
    const { f, process } = operation.invoke;
    const client = getOrAdd(this.clients, process, newClient);
    if (f === 'assign' || f === REWIND || f === 'subscribe') this.assign(operation, client);
    else if (f === FINAL_POLL) this.finalPoll(operation);
    else if (f === 'send' || f === 'poll' || f === 'txn') this.sendAndPoll(operation, client);
    if (f === 'crash' || operation.completion?.kind === 'info') this.clients.delete(process);
  }

  /**
   * Whether the final polls have begun. For Assay's own histories, this becomes false again once all of them have
   * succeeded.
   */
  get isInFinalPolls(): boolean {
    return this.finalClients.size > 0 || this.openFinalPolls.size > 0;
  }

  /** Whether nothing was sent after the poll began. */
  isAfterAllSends({ operation }: Poll): boolean {
    return operation.invoke.timeUs > this.lastSendUs;
  }

  private assign(operation: PairedOperation, client: Client): void {
    const { invoke, completion } = operation;
    this.assigns.add(completion?.kind === 'ok');
    if (completion?.kind !== 'ok') return;
    if (client.subscribes || invoke.f === REWIND) client.polls.clear();
    client.assigned = keysIn(invoke.value);
    client.subscribes = invoke.f === 'subscribe';
    if (this.lastCrashUs > this.lastSendUs) this.finalClients.add(client);
    const assigned = new Set(client.assigned);
    // Forget the client's position in keys where it does not resume. Assay's histories record the resume offsets in
    // `from`. Jepsen's clients keep their position in any key that stays assigned.
    const from = fieldOf(completion.value, 'from') === undefined ? undefined : offsetsIn(completion.value, 'from');
    for (const key of client.polls.keys()) if (!(from ? from.get(key) : assigned.has(key))) client.polls.delete(key);
    for (const key of client.sends.keys()) if (!assigned.has(key)) client.sends.delete(key);

    const committed = offsetsIn(completion.value, 'committed');
    for (const [key, offset] of committed) this.logOf(key).listings.push({ kind: 'listing', operation, offset });
    for (const key of assigned) {
      const lowest = this.lowestCommits.get(key);
      if (lowest === undefined || lowest.offset === 0 || lowest.timeUs >= invoke.timeUs) continue;
      this.shownCommits.add((committed.get(key) ?? 0) >= lowest.offset);
    }
  }

  private sendAndPoll(operation: PairedOperation, client: Client): void {
    const { invoke, completion } = operation;
    const returned = this.returnedBy(operation);
    for (const [index, { key, message }] of sendsOf(invoke).entries()) {
      const send: Send = { kind: 'send', operation, message, offset: returned?.offsets[index] };
      this.sends.add(completion?.kind === 'ok');
      this.logOf(key).addSend(send, client.sends.get(key));
      if (send.offset !== undefined) client.sends.set(key, send);
    }
    if (invoke.f === 'send') return;
    this.polls.add(returned !== undefined);
    for (const polled of returned?.polls ?? []) {
      if (client.subscribes) client.polls.clear();
      this.poll(operation, polled, client);
      const unanswered = this.finalClients.has(client) ? client.assigned.filter((key) => !polled.has(key)) : [];
      this.stall(operation, unanswered);
      this.commit(operation, polled);
    }
    if (returned !== undefined) return;
    // The poll did not succeed, so forget the client's position: it may have advanced. The exception is Assay's client
    // after a `fail`, which keeps its position.
    if (completion?.kind !== 'fail' || isMicroOperationList(invoke.value)) client.polls.clear();
    if (completion?.kind !== 'fail') this.unknownCommitsFromUs = Math.min(this.unknownCommitsFromUs, invoke.timeUs);
  }

  private finalPoll(operation: PairedOperation): void {
    const { value = null } = operation.invoke;
    const polled = this.returnedBy(operation)?.polls[0];
    this.polls.add(polled !== undefined);
    if (polled === undefined) return;
    this.openFinalPolls.delete(canonicalJson(value));
    this.poll(operation, polled, newClient());
    this.stall(operation, offsetsIn(value, 'until').keys(), polled);
  }

  private poll(operation: PairedOperation, polled: PolledMessages, client: Client): void {
    for (const [key, pairs] of polled) {
      const poll: Poll = { kind: 'poll', operation, pairs };
      this.logOf(key).addPoll(poll, client.polls.get(key));
      client.polls.set(key, poll);
    }
  }

  private stall(operation: PairedOperation, keys: Iterable<string>, polled?: PolledMessages): void {
    for (const key of keys) this.logOf(key).stalledPoll = { kind: 'poll', operation, pairs: polled?.get(key) ?? [] };
  }

  private commit({ completion }: PairedOperation, polled: PolledMessages): void {
    const outcome = fieldOf(completion?.value, 'commit');
    if (completion === undefined || outcome === undefined) return;
    this.commits.add(outcome === 'ok');
    for (const [key, pairs] of polled) {
      const offset = pairs.at(-1)?.[0] ?? 0;
      const lowest = this.lowestCommits.get(key);
      if (lowest === undefined && outcome === 'ok') this.lowestCommits.set(key, { offset, timeUs: completion.timeUs });
      else if (lowest !== undefined && offset < lowest.offset) this.lowestCommits.set(key, { ...lowest, offset });
    }
  }

  private returnedBy(operation: PairedOperation) {
    const { invoke, completion } = operation;
    if (completion?.kind !== 'ok') return undefined;
    if (invoke.f === 'poll' && lacksMessages(completion.value)) {
      this.unrecordedPolls++;
      return undefined;
    }
    const returned = parseResult(invoke, completion.value);
    if (returned === undefined) this.oddAnswers.push(operation);
    return returned;
  }

  private logOf(key: string): ObservedLog {
    return getOrAdd(this.logs, key, () => new ObservedLog(key));
  }
}

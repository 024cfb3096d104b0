import type { ClientRequest } from 'assay/plugin';
import {
  type Answer,
  type Client,
  type ClientContext,
  type NodeId,
  type Operation,
  type Outcome,
  type Reply,
  sleep,
  usFromMs,
} from 'assay/plugin';
import { REGISTER_CLIENT, registeredName } from '../../consensus/kv/state-machine.js';
import { DEFAULT_RAFT_OPTIONS, type RaftOptions } from '../../consensus/raft/index.js';
import { afterLateDuplicate } from '../shared/late-duplicates.js';

export interface RaftClientOptions extends Pick<RaftOptions, 'reads'>, Partial<Pick<RaftOptions, 'maxSessions'>> {
  /** Whether a command without an answer is sent again, in the same session. */
  readonly retries: boolean;
  /**
   * Whether each operation begins at a random node. Otherwise all clients stay with one leader, and none notices a second one.
   * Default: false.
   */
  readonly roaming?: boolean;
  /** Whether some answered commands are sent again. Default: false. */
  readonly lateDuplicates?: boolean;
}

/**
 * The result of one attempt. `unsent`: this attempt definitely does not execute the operation. `unknown`: the operation
 * may have been executed, or may still be.
 */
type Attempt =
  | { readonly kind: 'done'; readonly outcome: Outcome }
  | { readonly kind: 'unsent'; readonly error: string; readonly leader: NodeId | null }
  | { readonly kind: 'unknown'; readonly error: string };

/** State machine errors that a retry cannot change. */
const EXPIRED = 'session-expired';
const REFUSALS: readonly string[] = [EXPIRED, 'stale-serial'];

/** If the nodes keep few sessions: the fraction of commands after which the client abandons its session. */
const ABANDONED = 0.25;

/**
 * With `lateDuplicates`: how many answered commands are kept, and the fraction of new commands that are preceded by a
 * duplicate of one of them.
 */
const COPIES = { kept: 16, share: 0.2 } as const;

/**
 * A client with a session (Raft §8, thesis §6.3). It looks for the leader. An update without an answer is sent again
 * with the same serial, so that the cluster executes it only once. Reads change nothing and may always be sent again.
 */
export class RaftClient implements Client {
  /** The node to ask: the leader, as far as the client knows. With `reads: follower`, reads go to `attached`. */
  private target: NodeId;
  private attached: NodeId;
  private sessions = 0;
  /** The session of the next command. Undefined if that command starts a new session. */
  private session: ClientRequest['session'];
  private readonly hasFewSessions: boolean;
  /**
   * Whether the cluster assigns session ids. That is needed if a duplicate command may arrive after its session was
   * evicted.
   */
  private readonly registers: boolean;
  private answered: ClientRequest[] = [];

  constructor(private readonly context: ClientContext<RaftClientOptions>) {
    const { maxSessions = DEFAULT_RAFT_OPTIONS.maxSessions, lateDuplicates = false } = context.options;
    this.target = context.home ?? context.random.pick(context.nodes);
    this.attached = this.target;
    this.hasFewSessions = maxSessions < DEFAULT_RAFT_OPTIONS.maxSessions;
    this.registers = this.hasFewSessions || lateDuplicates;
  }

  invoke(operation: Operation): Promise<Answer> {
    const { id, clock, nodes, random, options: chosen, timeoutMs, home } = this.context;
    const deadlineUs = clock.nowUs() + usFromMs(timeoutMs);
    if (chosen.roaming && home === undefined) this.target = random.pick(nodes);
    this.target = operation.node ?? this.target;
    if (operation.f === 'read') return this.send({ operation }, deadlineUs);
    if (this.registers) return this.updateRegistered(operation, deadlineUs);
    this.session ??= { client: `${id}.${this.sessions++}`, serial: 1 };
    return this.send({ operation, session: this.session }, deadlineUs);
  }

  /**
   * Registers a session if the client has none, and registers again if the session expires before the command is
   * executed.
   */
  private async updateRegistered(operation: Operation, deadlineUs: number): Promise<Answer> {
    const { random, options: chosen } = this.context;
    for (;;) {
      if (this.session === undefined) {
        const registered = await this.send({ operation: REGISTER_CLIENT }, deadlineUs);
        if (registered.type !== 'ok') return { type: 'fail', error: registered.error };
        this.session = { client: registeredName(registered.value), serial: 2 };
      }
      const { session } = this;
      const first = await this.send({ operation, session }, deadlineUs);
      if (isTold(first)) {
        const answer = chosen.lateDuplicates ? await this.repeat(operation, session, first, deadlineUs) : first;
        if (this.hasFewSessions && random.chance(ABANDONED)) this.session = undefined;
        return answer;
      }
      if (first.type !== 'fail' || first.error !== EXPIRED) return first;
      await this.pause(deadlineUs);
    }
  }

  /**
   * Sometimes resends this answered command, and sometimes a much earlier one. The cluster must not execute either
   * again.
   */
  private repeat(
    operation: Operation,
    session: NonNullable<ClientRequest['session']>,
    first: Answer,
    deadlineUs: number,
  ): Promise<Answer> {
    const { context } = this;
    const { clock, random, requests, timeoutMs } = context;
    if (this.answered.length > 0 && random.chance(COPIES.share)) {
      const body = random.pick(this.answered);
      void requests.request(this.target, { method: 'POST', path: '/operation', body, timeoutMs });
    }
    this.answered = [...this.answered.slice(1 - COPIES.kept), { operation, session }];
    const soonUs = () => clock.nowUs() + usFromMs(timeoutMs / 8);
    const sendNext = (next: Operation, serial: number) => {
      this.session = { ...session, serial };
      return this.send({ operation: next, session: this.session }, soonUs());
    };
    const sendAgain = async () => {
      const answer = await this.send({ operation, session }, soonUs());
      return isTold(answer) ? answer : undefined;
    };
    return afterLateDuplicate(first, { serial: session.serial, sendNext, sendAgain }, context, deadlineUs);
  }

  /** Tries one node after another, until one reports the outcome or the operation times out. */
  private async send(body: ClientRequest, deadlineUs: number): Promise<Answer> {
    const { clock, requests, options: chosen, timeoutMs, home } = this.context;
    const isRead = body.operation.f === 'read';
    // A duplicate of an earlier command does not advance the session.
    const latest = body.session === this.session ? body.session : undefined;
    let unknown: string | undefined;
    let error = 'timeout';
    let hinted = false;
    for (;;) {
      const leftMs = (deadlineUs - clock.nowUs()) / 1000;
      if (leftMs < 1) break;
      const node = isRead && chosen.reads === 'follower' ? this.attached : this.target;
      const attemptTimeoutMs = home === undefined ? Math.min(leftMs, Math.max(200, timeoutMs / 8)) : leftMs;
      const reply = await requests.request(node, {
        method: 'POST',
        path: '/operation',
        body,
        timeoutMs: attemptTimeoutMs,
      });
      const attempt = attemptOf(reply);
      if (attempt.kind === 'done') {
        if (latest) this.session = { client: latest.client, serial: latest.serial + 1 };
        return answerOf(attempt.outcome, node);
      }
      error = attempt.error;
      if (this.registers && REFUSALS.includes(error)) break;
      if (attempt.kind === 'unknown') {
        unknown = attempt.error;
        if (body.session && !chosen.retries) break;
      }
      if (home !== undefined) break;
      const leader = attempt.kind === 'unsent' ? this.otherNode(attempt.leader, node) : undefined;
      this.switchNode(node, leader);
      // Follow the first hint at once, but wait before the next: two nodes may each name the other as leader.
      hinted = leader !== undefined && !hinted;
      if (!hinted) await this.pause(deadlineUs);
    }
    // The outcome of this serial may be unknown, so the next command begins a new session.
    if (latest) this.session = undefined;
    return isRead || unknown === undefined ? { type: 'fail', error } : { type: 'info', error: unknown };
  }

  /** The leader named by a hint, if it is another node of the cluster. */
  private otherNode(hint: NodeId | null, from: NodeId): NodeId | undefined {
    return hint !== null && hint !== from && this.context.nodes.includes(hint) ? hint : undefined;
  }

  private switchNode(from: NodeId, leader: NodeId | undefined): void {
    const { nodes } = this.context;
    const next = leader ?? nodes[(nodes.indexOf(from) + 1) % nodes.length] ?? from;
    if (from === this.target) this.target = next;
    if (from === this.attached && leader === undefined) this.attached = next;
  }

  private pause(deadlineUs: number): Promise<void> {
    const { clock, random } = this.context;
    const leftUs = deadlineUs - clock.nowUs();
    return sleep(clock, Math.max(0, Math.min(leftUs, random.int(usFromMs(10), usFromMs(50)))));
  }
}

// Builds the answer field by field. Here and below, a spread or a schema per operation would cost more than the
// simulated cluster's own work.

function answerOf(outcome: Outcome, node: NodeId): Answer {
  if (outcome.type !== 'ok') return { type: outcome.type, error: outcome.error, node };
  return outcome.value === undefined ? { type: 'ok', node } : { type: 'ok', value: outcome.value, node };
}

/** Whether a node reported the outcome. Otherwise the client inferred it from its attempts. */
function isTold({ node }: Answer): boolean {
  return node !== undefined;
}

function attemptOf(reply: Reply): Attempt {
  if (reply.kind === 'refused') return { kind: 'unsent', error: reply.error, leader: null };
  if (reply.kind === 'lost') return { kind: 'unknown', error: reply.error };
  if (reply.status === 421) return { kind: 'unsent', error: 'no-leader', leader: hintOf(reply.body) };
  const outcome = reply.status === 200 ? outcomeOf(reply.body) : undefined;
  if (outcome === undefined) return { kind: 'unknown', error: `http-${reply.status}` };
  if (outcome.type === 'info') return { kind: 'unknown', error: outcome.error };
  return { kind: 'done', outcome };
}

function outcomeOf(body: unknown): Outcome | undefined {
  if (typeof body !== 'object' || body === null || !('type' in body)) return undefined;
  if (body.type === 'ok') return body as Outcome;
  const failed = body.type === 'fail' || body.type === 'info';
  return failed && 'error' in body && typeof body.error === 'string' ? (body as Outcome) : undefined;
}

/** The leader that a redirect names; null if it names none. */
function hintOf(body: unknown): NodeId | null {
  const named = typeof body === 'object' && body !== null && 'leader' in body ? body.leader : null;
  return typeof named === 'string' ? named : null;
}

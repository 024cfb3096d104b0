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
import type { RaftOptions } from '../../consensus/raft/index.js';

export interface RaftClientOptions extends Pick<RaftOptions, 'reads'> {
  /** Whether a command without an answer is sent again, in the same session. */
  readonly retries: boolean;
  /**
   * Whether each operation begins at a random node. Otherwise all clients stay with one leader, and none notices a second one.
   * Default: false.
   */
  readonly roaming?: boolean;
}

/**
 * Result of one attempt. `unsent`: this attempt surely does not execute the operation. `unknown`: the operation may
 * have been executed, or still will be.
 */
type Attempt =
  | { readonly kind: 'done'; readonly outcome: Outcome }
  | { readonly kind: 'unsent'; readonly error: string; readonly leader: NodeId | null }
  | { readonly kind: 'unknown'; readonly error: string };

/**
 * A client with a session (Raft §8, thesis §6.3). It looks for the leader. An update without an answer is sent again
 * with the same serial, so that the cluster executes it only once. Reads change nothing and may always be sent again.
 */
export class RaftClient implements Client {
  /** The node to ask: the leader, as far as the client knows. With `reads: follower`, reads go to `attached`. */
  private target: NodeId;
  private attached: NodeId;
  private sessions = 0;
  private session: string;
  private serial = 1;

  constructor(private readonly context: ClientContext<RaftClientOptions>) {
    this.target = context.home ?? context.random.pick(context.nodes);
    this.attached = this.target;
    this.session = `${context.id}.0`;
  }

  async invoke(operation: Operation): Promise<Answer> {
    const { clock, nodes, random, requests, options: chosen, timeoutMs, home } = this.context;
    const deadlineUs = clock.nowUs() + usFromMs(timeoutMs);
    if (chosen.roaming && home === undefined) this.target = random.pick(nodes);
    const isRead = operation.f === 'read';
    const session = isRead ? undefined : { client: this.session, serial: this.serial };
    const body = session ? { operation, session } : { operation };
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
        if (session) this.serial++;
        return answerOf(attempt.outcome, node);
      }
      error = attempt.error;
      if (attempt.kind === 'unknown') {
        unknown = attempt.error;
        if (!isRead && !chosen.retries) break;
      }
      if (home !== undefined) break;
      const leader = attempt.kind === 'unsent' ? this.otherNode(attempt.leader, node) : undefined;
      this.switchNode(node, leader);
      // The first hint is followed at once, the next one after a pause: two nodes may each take the other for the
      // leader.
      hinted = leader !== undefined && !hinted;
      if (!hinted) await this.pause(deadlineUs);
    }
    if (isRead) return { type: 'fail', error };
    // The outcome of this serial may be unknown, so the next operation begins a new session.
    this.sessions++;
    this.session = `${this.context.id}.${this.sessions}`;
    this.serial = 1;
    return unknown === undefined ? { type: 'fail', error } : { type: 'info', error: unknown };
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

// Answers are read and built by hand: for each operation, a schema or a spread would cost more than the simulated
// cluster's own work.

function answerOf(outcome: Outcome, node: NodeId): Answer {
  if (outcome.type !== 'ok') return { type: outcome.type, error: outcome.error, node };
  return outcome.value === undefined ? { type: 'ok', node } : { type: 'ok', value: outcome.value, node };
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

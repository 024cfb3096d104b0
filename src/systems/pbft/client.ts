import type {
  Answer,
  Client,
  ClientContext,
  Identities,
  Keyring,
  NodeId,
  Operation,
  Outcome,
  Reply,
} from 'assay/plugin';
import { usFromMs } from 'assay/plugin';
import {
  authenticRequest,
  type ClientExtra,
  DEFAULT_PBFT_OPTIONS,
  generationOf,
  generationToldBy,
  inGeneration,
  type PbftOptions,
  quorumsOf,
} from '../../consensus/pbft/index.js';
import { afterLateDuplicate } from '../shared/late-duplicates.js';
import { type Vouched, Vouchers } from './vouchers.js';
import { withWrongMacs } from './wrong-macs.js';

export interface PbftClientOptions
  extends Pick<PbftOptions, 'authentication'>,
    Partial<Pick<PbftOptions, 'maxSessions'>> {
  readonly reads: 'ordered' | 'read-only';
  /** Time without an answer after which the client sends its request to all replicas. */
  readonly retryMs: number;
  /** Whether the client first sends each ordered request with MACs that are wrong for f replicas. Default: false. */
  readonly faultyClients?: boolean;
  /** Whether some answered updates are sent again. Default: false. */
  readonly lateDuplicates?: boolean;
}

/** A client name with increasing timestamps. */
interface Session {
  readonly keys: Keyring;
  /** Timestamp of the latest request. */
  timestamp: number;
}

/** A request, and what the client needs to accept its outcome. */
interface Sent {
  readonly body: { readonly operation: Operation; readonly session: { client: string; serial: number } };
  readonly request: ClientExtra;
  /** The request as first sent. It differs from `request` only for a faulty client. */
  readonly firstRequest: ClientExtra;
  readonly timestamp: number;
  readonly needed: number;
  /** The replicas that initially get the request itself. The others are only asked for the reply. */
  readonly first: readonly NodeId[];
  /** Whether the client gives up instead of retrying. */
  readonly once: boolean;
  readonly deadlineUs: number;
}

/** The accepted outcome of a request or, if there is none, whether any replica may have received the request. */
type Result = Vouched | { readonly arrived: boolean };

const AWAIT: ClientExtra = { kind: 'await' };

/**
 * If the replicas keep few sessions: the fraction of answers after which a client abandons its session, so that their
 * session table overflows.
 */
const LEAVES = 0.25;

/**
 * The latest generation of the replicas' session table that any client of a cluster has seen. Clients share it, because
 * otherwise each new client's first request would be refused.
 */
const generations = new WeakMap<Identities, number>();

/**
 * A client of PBFT (§4.1). It sends its request to the replica that it believes is the primary, and asks all others for
 * the reply. It accepts an outcome that f+1 replicas vouch for, because one of them is honest. Without an answer it
 * sends the request to all replicas, which relay it to the primary and watch for its execution.
 *
 * A read may instead be answered at once by a quorum that agrees (§5.1.3). If no quorum agrees, the read is ordered
 * like an update. With such reads, updates also wait for a quorum that has executed them.
 */
export class PbftClient implements Client {
  private readonly identities: Identities;
  private sessions = 0;
  private session: Session;
  /** A separate session for unordered reads, so that they leave no gaps in the timestamps of ordered requests. */
  private unordered: Session | undefined;
  private view = 0;

  constructor(private readonly context: ClientContext<PbftClientOptions> & { readonly identities: Identities }) {
    this.identities = context.identities;
    this.session = this.newSession();
  }

  async invoke(operation: Operation): Promise<Answer> {
    const { clock, nodes, timeoutMs, options } = this.context;
    const deadlineUs = clock.nowUs() + usFromMs(timeoutMs);
    const isRead = operation.f === 'read';
    const { quorum, weak } = quorumsOf(nodes.length);
    if (isRead && options.reads === 'read-only') {
      this.unordered ??= { keys: this.identities.create(`${this.context.id}.reads`), timestamp: 0 };
      const result = await this.send(this.unordered, operation, {
        readOnly: true,
        needed: quorum,
        first: nodes,
        deadlineUs,
      });
      if ('outcome' in result) return result.outcome;
    }
    if (this.session.timestamp === 0 && generationOf(this.session.keys.owner) < this.generation)
      this.session = this.newSession();
    const primary = nodes[this.view % nodes.length] as NodeId;
    // With read-only reads, an update waits for a quorum, so that every later read quorum includes an honest replica
    // that executed it.
    const needed = options.reads === 'read-only' ? quorum : weak;
    const result = await this.send(this.session, operation, {
      readOnly: false,
      needed,
      first: [primary],
      deadlineUs,
    });
    if ('outcome' in result) {
      this.view = Math.max(this.view, result.view);
      const generation = generationToldBy(result.outcome);
      if (generation !== undefined) {
        generations.set(this.identities, Math.max(this.generation, generation));
        this.session = this.newSession();
        return isRead ? { type: 'fail', error: 'session-expired' } : result.outcome;
      }
      const { session } = this;
      if (this.leavesSession()) this.session = this.newSession();
      return options.lateDuplicates && !isRead
        ? this.repeat(session, operation, result.outcome, needed, deadlineUs)
        : result.outcome;
    }
    // The request may still be executed later. Start a new session, so that it cannot interfere with later requests.
    this.session = this.newSession();
    return isRead || !result.arrived
      ? { type: 'fail', error: result.arrived ? 'timeout' : 'no replica could be reached' }
      : { type: 'info', error: 'timeout' };
  }

  /**
   * Sometimes resends the answered request to all replicas. They may stay silent if they have since executed a later
   * request.
   */
  private repeat(
    session: Session,
    operation: Operation,
    first: Outcome,
    needed: number,
    deadlineUs: number,
  ): Promise<Outcome> {
    const { context } = this;
    const { timestamp } = session;
    const ask = async (from: Session, asked: Operation) => {
      const soonUs = context.clock.nowUs() + usFromMs(context.timeoutMs / 8);
      const result = await this.send(from, asked, {
        readOnly: false,
        needed,
        first: context.nodes,
        deadlineUs: soonUs,
      });
      return 'outcome' in result ? result.outcome : undefined;
    };
    const sendNext = (next: Operation, serial: number) => {
      session.timestamp = serial - 1;
      return ask(session, next);
    };
    const sendAgain = () => ask({ ...session, timestamp: timestamp - 1 }, operation);
    return afterLateDuplicate(first, { serial: timestamp, sendNext, sendAgain }, context, deadlineUs);
  }

  private get generation(): number {
    return generations.get(this.identities) ?? 0;
  }

  private leavesSession(): boolean {
    const { options, random } = this.context;
    const usual = DEFAULT_PBFT_OPTIONS.maxSessions;
    return (options.maxSessions ?? usual) < usual && random.chance(LEAVES);
  }

  private newSession(): Session {
    this.sessions++;
    return {
      keys: this.identities.create(inGeneration(`${this.context.id}.${this.sessions}`, this.generation)),
      timestamp: 0,
    };
  }

  private send(
    session: Session,
    operation: Operation,
    how: { readOnly: boolean; needed: number; first: readonly NodeId[]; deadlineUs: number },
  ): Promise<Result> {
    const { nodes, options } = this.context;
    const { keys } = session;
    const client = keys.owner;
    const timestamp = ++session.timestamp;
    const { readOnly } = how;
    const unsigned = { type: 'Request', client, timestamp, operation, readOnly } as const;
    const { auth } = authenticRequest(keys, nodes, options.authentication, unsigned);
    const firstAuth = options.faultyClients && !readOnly ? withWrongMacs(auth, nodes, how.first) : auth;
    const sent: Sent = {
      body: { operation, session: { client, serial: timestamp } },
      request: { kind: 'request', readOnly, auth },
      firstRequest: { kind: 'request', readOnly, auth: firstAuth },
      timestamp,
      once: readOnly,
      ...how,
    };
    return new Promise((resolve) => new Exchange(this.context, keys, sent, resolve).begin());
  }
}

/** All exchanges about one request, until it has an outcome or its time is up. */
class Exchange {
  private readonly vouchers: Vouchers;
  /** Replicas that were sent the request itself and have not answered yet. */
  private readonly holders = new Set<NodeId>();
  private open = 0;
  /** Whether some replica may have received the request. */
  private arrived = false;
  private timer: unknown;
  /** Whether the request was already sent to all replicas early, because no replica held it any more. */
  private hasAskedAll = false;
  private isOver = false;

  constructor(
    private readonly context: ClientContext<PbftClientOptions>,
    keys: Keyring,
    private readonly sent: Sent,
    private readonly end: (result: Result) => void,
  ) {
    this.vouchers = new Vouchers(keys, sent.timestamp, sent.needed);
  }

  begin(): void {
    const { nodes } = this.context;
    const { first, firstRequest } = this.sent;
    for (const node of nodes) this.ask(node, first.includes(node) ? firstRequest : AWAIT);
    this.scheduleRetry();
  }

  private scheduleRetry(): void {
    const { clock, options } = this.context;
    const leftUs = this.sent.deadlineUs - clock.nowUs();
    this.timer = clock.setTimer(Math.max(0, Math.min(leftUs, usFromMs(options.retryMs))), () => this.retry());
  }

  /** Sends the request to every replica that neither holds it nor has answered. */
  private retry(): void {
    const { clock, nodes } = this.context;
    const isLate = this.sent.deadlineUs - clock.nowUs() < 1000;
    if (isLate || this.sent.once) {
      this.finish({ arrived: this.arrived || this.holders.size > 0 });
      return;
    }
    for (const node of nodes) {
      if (!this.holders.has(node) && !this.vouchers.has(node)) this.ask(node, this.sent.request);
    }
    this.scheduleRetry();
  }

  private ask(node: NodeId, extra: ClientExtra): void {
    const { clock, requests, timeoutMs } = this.context;
    const { body, deadlineUs } = this.sent;
    const { operation, session } = body;
    const isRequest = extra !== AWAIT;
    if (isRequest) this.holders.add(node);
    this.open++;
    const leftMs = Math.floor((deadlineUs - clock.nowUs()) / 1000);
    // Cap the timeout of each exchange, so that abandoned exchanges do not pile up at a silent replica.
    const exchangeTimeoutMs = Math.max(1, Math.min(leftMs, Math.max(200, timeoutMs / 4)));
    requests
      .request(node, {
        method: 'POST',
        path: '/operation',
        body: { operation, session, extra },
        timeoutMs: exchangeTimeoutMs,
      })
      .then((reply) => this.onReply(node, reply, isRequest));
  }

  private onReply(node: NodeId, reply: Reply, isRequest: boolean): void {
    if (this.isOver) return;
    this.open--;
    if (isRequest) {
      this.holders.delete(node);
      this.arrived ||= reply.kind !== 'refused';
    }
    const vouched = this.vouchers.add(node, reply);
    if (vouched !== undefined) this.finish(vouched);
    else if (this.sent.once) {
      if (!this.vouchers.mayAgree(this.open)) this.finish({ arrived: this.arrived });
    } else if (isRequest && !this.hasAskedAll && this.holders.size === 0 && !this.vouchers.has(node)) {
      // The primary is down or sent no valid answer. Ask the others now instead of waiting for the timeout.
      this.hasAskedAll = true;
      this.context.clock.clearTimer(this.timer);
      this.retry();
    }
  }

  private finish(result: Result): void {
    this.isOver = true;
    this.context.clock.clearTimer(this.timer);
    this.end(result);
  }
}

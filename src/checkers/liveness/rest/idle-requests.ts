import type { LoneRequest, QuiescenceEvent, QuietPeriodTest } from '../../../core/history/liveness-events.js';
import { count, enumerated } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { excerpt } from '../../../core/reading/malformed.js';
import type { LatestStatuses } from './statuses.js';
import { operationNameOf } from './unserved.js';

/**
 * Number of consecutive tries that must fail to make a violation. A single try may be spoiled by a late request from
 * the load, or by an old timer.
 */
export const FAILED_TRIES_LIMIT = 3;

export interface IdleRequestProblem {
  readonly rule:
    | 'unanswered-request'
    | 'wrong-leader-named'
    | 'failed-transfer'
    | 'different-states'
    | 'needless-election'
    | 'failed-change';
  readonly said: string;
  /** What Assay had asked for in the same try: "n1 to transfer leadership to n2". */
  readonly requests?: readonly string[];
}

export interface IdleRequestOptions {
  /** How many nodes may fail before the cluster loses its quorum. */
  readonly spareNodes: number;
  /** Whether every node must answer every request and name the leader. Otherwise it is enough that the client is served. */
  readonly promisesEachAnswer: boolean;
}

/** One attempt at an {@link QuietPeriodTest}. It begins when all nodes agree on the leader, the term and the commit index. */
interface Try {
  readonly exam: QuietPeriodTest;
  readonly leader: NodeId | undefined;
  readonly term: number | undefined;
  /** The first answer to each read. */
  readonly reads: Map<string, LoneRequest>;
  /** A leadership transfer whose target has not yet been seen as the leader. */
  transfer?: Extract<QuiescenceEvent, { kind: 'transfer' }> | undefined;
  /** The nodes that did not answer a request that was sent to several nodes. */
  readonly silent: Set<NodeId>;
  readonly requests: string[];
  unanswered?: IdleRequestProblem;
  found?: IdleRequestProblem | undefined;
  /** The node whose error has failed the try, if the leader may still serve the client in its place. */
  refusal?: { readonly node: NodeId; readonly error: string } | undefined;
}

/**
 * Judges how a healthy, idle cluster handles one request at a time. Load hides such bugs: the next request or a retry
 * covers up a dropped request, and faults excuse a failed operator request.
 */
export class IdleRequestChecker {
  private current: Try | undefined;
  /** The problems of the latest consecutive failed tries. */
  problems: IdleRequestProblem[] = [];
  readonly passed = new Set<QuietPeriodTest>();
  /** Nodes that did not answer, while enough others served the client. */
  private readonly silent = new Set<NodeId>();
  /** The latest refusal after which the leader was asked. */
  private refusal: Try['refusal'];

  constructor(
    private readonly statuses: LatestStatuses,
    private readonly options: IdleRequestOptions,
  ) {}

  observe(event: QuiescenceEvent): void {
    const { current, statuses } = this;
    if (event.kind === 'try') {
      const [leader] = statuses.withRole('leader');
      const term = leader === undefined ? undefined : statuses.of(leader).term;
      this.current = { exam: event.exam, leader, term, reads: new Map(), silent: new Set(), requests: [] };
    } else if (event.kind === 'lost') this.observeLost(event);
    else if (current) this.observeInTry(current, event);
  }

  /** Whether the try in progress has failed. */
  get isFailing(): boolean {
    return (this.current?.unanswered ?? this.current?.found) !== undefined;
  }

  get isViolated(): boolean {
    return this.problems.length >= FAILED_TRIES_LIMIT;
  }

  /** The node that has failed the try in progress with an error, unless every node must serve. */
  get refusingNode(): NodeId | undefined {
    return this.current?.unanswered ? undefined : this.current?.refusal?.node;
  }

  get warning(): string | undefined {
    if (this.refusal) {
      const { node, error } = this.refusal;
      return `a request had an unknown outcome at the follower ${node} (${error}), but the leader served it; if followers refuse such requests, let the adapter return 'elsewhere'`;
    }
    if (this.silent.size === 0) return undefined;
    return `${enumerated([...this.silent])} did not answer the only active client, but the other nodes served that client`;
  }

  private observeLost({ node, request, isToMany }: Extract<QuiescenceEvent, { kind: 'lost' }>): void {
    const { current } = this;
    const { spareNodes, promisesEachAnswer } = this.options;
    if (!promisesEachAnswer || (isToMany && !current)) this.silent.add(node);
    if (!current || !promisesEachAnswer || (isToMany && current.silent.add(node).size <= spareNodes)) return;
    current.unanswered ??= { rule: 'unanswered-request', said: `${node} did not answer ${request}` };
  }

  private observeInTry(current: Try, event: QuiescenceEvent): void {
    if (event.kind === 'asked') this.observeAnswer(current, event);
    else if (event.kind === 'request' && !this.isFailing) {
      const request = `${event.node} to ${event.what}`;
      // A refused change is requested many times.
      if (current.requests.at(-1) !== request) current.requests.push(request);
    } else if (event.kind === 'transfer' && current.exam !== 'changes') current.transfer = event;
    else if (event.kind === 'change' && !event.reply.confirmed)
      current.found ??= { rule: 'failed-change', said: event.reply.detail };
    else if (event.kind === 'statuses' && current.transfer) {
      if (this.statuses.of(current.transfer.target).role === 'leader') current.transfer = undefined;
    } else if (event.kind === 'tried') {
      const problem = current.unanswered ?? current.found ?? this.problemAtEnd(current);
      this.problems = problem ? [...this.problems, { ...problem, requests: current.requests }] : [];
      if (!problem) this.passed.add(current.exam);
      // More silent nodes have failed the try, which is then repeated.
      if (current.silent.size <= this.options.spareNodes) for (const node of current.silent) this.silent.add(node);
      this.current = undefined;
    }
  }

  /** An adapter may report a follower's refusal as an unknown outcome. If the leader is asked next, its answer decides. */
  private observeAnswer(current: Try, asked: LoneRequest): void {
    const { answer, home } = asked;
    if (current.refusal && home !== undefined) {
      this.refusal = current.refusal;
      current.refusal = undefined;
      current.found = undefined;
    }
    const mayBeRefused = current.exam === 'operations' && home === undefined && !this.options.promisesEachAnswer;
    if (mayBeRefused && !current.found && answer.type === 'info' && answer.node !== undefined)
      current.refusal = { node: answer.node, error: answer.error };
    current.found ??= wrongAnswer(current, asked);
  }

  private problemAtEnd({ exam, leader, term, transfer }: Try): IdleRequestProblem | undefined {
    const { statuses } = this;
    if (transfer) {
      const said = `${transfer.node} did not hand its leadership over to ${transfer.target} (${transfer.detail})`;
      return { rule: 'failed-transfer', said };
    }
    if (exam === 'operations' && leader !== undefined && statuses.of(leader).term !== term) {
      return {
        rule: 'needless-election',
        said: `${leader} was deposed while a single client sent one request at a time`,
      };
    }
    const isWrong = (named: NodeId | undefined) =>
      named !== leader && (named !== undefined || this.options.promisesEachAnswer);
    const wrong = exam === 'leader' ? statuses.nodes.find((node) => isWrong(statuses.of(node).leader)) : undefined;
    if (wrong === undefined) return undefined;
    const said = `${leader} was the leader, but ${wrong} reported ${statuses.of(wrong).leader ?? 'no node'} as the leader`;
    return { rule: 'wrong-leader-named', said };
  }

  /** The sentence for a passed check: "It answered lone requests at the first try …". */
  get held(): string {
    return `The cluster answered single requests at the first attempt (${count(this.passed.size, 'test')}: ${[...this.passed].join(', ')}).`;
  }
}

function wrongAnswer({ exam, reads }: Try, asked: LoneRequest): IdleRequestProblem | undefined {
  const { operation, answer, home } = asked;
  const what = `${operation.f} ${operation.key ?? shown(operation.value)}`;
  if (answer.type === 'info') return { rule: 'unanswered-request', said: `no node answered ${what} (${answer.error})` };
  if (exam !== 'states' || answer.type !== 'ok') return undefined;
  const first = getOrAdd(reads, operationNameOf(operation), () => asked);
  const expected = first.answer.type === 'ok' ? first.answer.value : undefined;
  if (JSON.stringify(answer.value) === JSON.stringify(expected)) return undefined;
  const said = `${first.home} answered ${what} with ${shown(expected)}, and ${home} with ${shown(answer.value)}`;
  return { rule: 'different-states', said };
}

function shown(value: unknown): string {
  return excerpt(JSON.stringify(value ?? null), 100);
}

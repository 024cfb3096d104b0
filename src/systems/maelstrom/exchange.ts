import {
  type Answer,
  type CheckResult,
  type Exchange,
  isTwin,
  LIKELY_CAUSE,
  type Micros,
  type NodeId,
  type NodeStatus,
  type Operation,
  type ProbeResult,
  type Requests,
  usFromMs,
  type Wires,
  withRequestDefaults,
  z,
} from 'assay/plugin';
import { Clients } from './clients.js';
import { InitHandshake } from './init-handshake.js';
import { Journal } from './journal.js';
import { LeaderGuess } from './leader-guess.js';
import { bodyWithoutIds, parseLine } from './lines.js';
import type { Body, TrackedMessage } from './message.js';
import type { Observer } from './observer.js';
import type { Options } from './options.js';
import { Router } from './router.js';
import { MessageStatistics } from './statistics.js';
import { statusSchema } from './status.js';
import { TraitorAvoidance } from './traitors.js';
import { ProtocolViolations } from './violations.js';
import { WrongWorkloadDetector } from './workload-fit.js';
import { MAELSTROM_WORKLOADS, plainClient } from './workloads/index.js';

/** The body of a `POST` to the exchange. The body of its reply is an {@link Answer}. */
export interface Order {
  readonly client: string;
  readonly operation: Operation;
}

/**
 * The path at which an adapter sends a node a request that is not a workload operation. The reply's body is an
 * `RequestResult`.
 */
export const ASK = '/ask';
export type Question = Body & { readonly type: string };

const ANY_FIELDS = z.looseObject({});

const STDOUT_ADVICE =
  'Only messages may go to stdout, one JSON object a line with `src`, `dest` and `body`. Log to stderr.';

/** Speaks Maelstrom's protocol with the nodes of one run, however they are executed. */
export class MaelstromExchange implements Exchange {
  readonly requests: Requests = {
    request: async (node, request) => {
      const { method, path, body, timeoutMs } = withRequestDefaults(request);
      const timeoutUs = usFromMs(timeoutMs);
      if (path === ASK)
        return { kind: 'answered', status: 200, body: await this.ask(node, body as Question, timeoutUs) };
      const answer = method === 'GET' ? this.status(node, timeoutUs) : this.perform(node, body as Order, timeoutUs);
      return { kind: 'answered', status: 200, body: await answer };
    },
  };
  private readonly traitors: TraitorAvoidance;
  private readonly violations = new ProtocolViolations((machine) => this.traitors.has(machine));
  private readonly greetings = new Map<NodeId, InitHandshake>();
  /** The client that asks each node for its status. Observers do not see these messages. */
  private readonly inquirers = new Map<NodeId, string>();
  private readonly withoutStatus = new Set<NodeId>();
  private readonly router: Router;
  private readonly clients: Clients;
  private readonly fit: WrongWorkloadDetector;
  private readonly figures: MessageStatistics;
  private readonly guess: LeaderGuess | undefined;
  private readonly allObservers: readonly Observer[];
  /** Those that still watch. */
  private observers: readonly Observer[];
  private lines = 0;

  /** @param judges further observers, whose verdicts join those of the exchange. They watch until there is a traitor. */
  constructor(
    private readonly wires: Wires,
    private readonly options: Options,
    private readonly judges: readonly Observer[] = [],
  ) {
    const { violations } = this;
    const isReady = (machine: string) => this.isReady(machine);
    const traitors = new TraitorAvoidance({ wires, areTolerated: Boolean(options.traitors), isReady });
    this.traitors = traitors;
    const router = new Router(wires, options, {
      sent: (timeUs, message) => {
        if (!this.isAboutStatus(message)) for (const observer of this.observers) observer.sent?.(timeUs, message);
      },
      delivered: (timeUs, message, reader) => {
        if (this.isAboutStatus(message)) return;
        for (const observer of this.observers) observer.delivered?.(timeUs, message, reader);
      },
    });
    const { calls, forwarded } = router;
    const dialect = MAELSTROM_WORKLOADS.find(({ workload }) => workload.name === wires.workload);
    const newClient = dialect?.client ?? plainClient;
    this.router = router;
    const fit = new WrongWorkloadDetector(wires);
    this.fit = fit;
    this.clients = new Clients({ wires, calls, violations, traitors, fit, newClient, isReady });
    this.figures = new MessageStatistics({
      limits: options,
      isClient: (name) => calls.isClient(name),
      withheld: () => router.withheld,
    });
    // `skipsFirst` is set only in real time. In the simulator, the guess therefore also counts candidates' messages;
    // changing that would change the events of every stored seed.
    this.guess =
      options.status || dialect?.workload.leaderless
        ? undefined
        : new LeaderGuess(wires.nodes, forwarded, wires.inRealTime);
    this.observers = [new Journal(wires), ...judges, this.figures, forwarded, ...(this.guess ? [this.guess] : [])];
    this.allObservers = this.observers;
    if (options.status) for (const node of wires.nodes) this.inquirers.set(node, calls.newClient());
  }

  async started(node: NodeId): Promise<ProbeResult> {
    const { wires, router, options } = this;
    if (!isTwin(node)) for (const observer of this.observers) observer.started?.(wires.clock.nowUs(), node);
    router.started(node);
    const context = { wires, calls: router.calls, topology: options.topology };
    const greeting = new InitHandshake(context, node, () => router.ready(node));
    this.greetings.set(node, greeting);
    const { confirmed, detail } = await greeting.result;
    const cause = confirmed ? undefined : this.violations.firstOf(node);
    return { confirmed, detail: cause === undefined ? detail : `${detail}; ${cause}` };
  }

  ended(node: NodeId): void {
    this.greetings.get(node)?.abandon();
    this.greetings.delete(node);
    this.router.ended(node);
    if (!isTwin(node)) for (const observer of this.observers) observer.ended?.(this.wires.clock.nowUs(), node);
  }

  read(node: NodeId, text: string): void {
    const line = parseLine(text);
    if (line.is === 'blank') return;
    this.lines++;
    if (line.is === 'step') {
      for (const observer of this.observers) observer.traced?.(this.wires.clock.nowUs(), node, line.step);
      return;
    }
    const problem = line.is === 'malformed' ? line.problem : this.router.problemOf(line.message);
    if (problem !== undefined) {
      const [timeUs, what] = [this.wires.clock.nowUs(), `wrote a line that ${problem}`];
      this.violations.add({ kind: 'malformed-line', timeUs, node, what, text, more: [STDOUT_ADVICE] });
    } else if (line.is === 'message') this.router.route(node, line.message, line.text);
  }

  distrust(node: NodeId): void {
    this.traitors.add(this.wires.clock.nowUs(), node);
    this.observers = this.allObservers.filter((observer) => !this.judges.includes(observer));
  }

  gistOf(content: unknown): string {
    return bodyWithoutIds(content as Body);
  }

  conclude(): CheckResult[] {
    const { violations, traitors } = this;
    const protocol = traitors.excusedIn(violations.conclude(this.lines), violations.excused);
    const mismatch = this.fit.mismatch();
    const facts = { ...protocol.facts, ...(mismatch && { [LIKELY_CAUSE]: mismatch }) };
    const others = this.allObservers.flatMap((observer) => {
      const result = observer.conclude?.();
      return result && this.judges.includes(observer) ? traitors.stoppedIn(result) : (result ?? []);
    });
    return [{ ...protocol, facts }, ...others];
  }

  private isReady(node: NodeId): boolean {
    return this.greetings.get(node)?.isDone === true;
  }

  private isAboutStatus({ src, dest }: TrackedMessage): boolean {
    return this.inquirers.get(src) === dest || this.inquirers.get(dest) === src;
  }

  private async perform(node: NodeId, { client, operation }: Order, timeoutUs: Micros): Promise<Answer> {
    const fromUs = this.wires.clock.nowUs();
    const answer = await this.clients.perform(client, node, operation, timeoutUs);
    if (this.traitors.has(answer.node ?? node)) this.figures.completedAtTraitor();
    else this.figures.completed(answer, fromUs, this.wires.clock.nowUs());
    return answer;
  }

  protected ask(node: NodeId, question: Question, timeoutUs: Micros): Promise<unknown> {
    return this.clients.ask(this.router.calls.newClient(), node, question, ANY_FIELDS, timeoutUs);
  }

  private async status(node: NodeId, timeoutUs: Micros): Promise<NodeStatus> {
    if (!this.isReady(node)) return { up: false };
    const inquirer = this.inquirers.get(node);
    if (inquirer === undefined) {
      const leader = this.guess?.leader(this.wires.clock.nowUs());
      return leader === undefined ? { up: true } : { up: true, role: leader === node ? 'leader' : 'follower' };
    }
    const answer = await this.clients.ask(inquirer, node, { type: 'status' }, statusSchema, timeoutUs);
    if (answer.type === 'ok') return answer.fields;
    if (answer.code === undefined) return { up: false };
    if (!this.withoutStatus.has(node))
      this.wires.note(`${node} refuses \`status\` (${answer.error}): leave out --status`);
    this.withoutStatus.add(node);
    return { up: true };
  }
}

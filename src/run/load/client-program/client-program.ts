import type { Cluster } from '../../../backends/cluster.js';
import { type SaveTarget, saveLog } from '../../../backends/saved-log.js';
import { registerAdminCalls } from '../../../core/contracts/adapter/program-answers.js';
import type { CheckResult } from '../../../core/contracts/checker.js';
import { nodeTraitsOf } from '../../../core/contracts/node-traits.js';
import {
  type Answer,
  CLIENT_MACHINE,
  type Client,
  type ClientContext,
  forNode,
} from '../../../core/contracts/system.js';
import type { Operation } from '../../../core/history/events.js';
import { asJson } from '../../../core/kernel/as-json.js';
import { AssayError, invariant } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import { sleep, type TimerHandle } from '../../../core/ports/clock.js';
import { GuestLog } from '../../../guests/hosting/guest-log.js';
import { SilentNodes } from '../../../systems/clients/silent-nodes.js';
import type { RunPlan } from '../../plan/plan-run.js';
import { ClientProcess } from './client-process.js';
import { type ClientFailure, ClientFailures, describeFailure, FAILURE_ADVICE } from './failures.js';
import { LineCodec } from './lines.js';
import { ProgramAdminClient } from './operator.js';

const START_TIMEOUT_MS = 30_000;

/** The pause before a restart. It doubles for each process in a row that has answered nothing. */
const PAUSE_MS = { first: 50, longest: 10_000 } as const;

/** One client of the run. */
interface Session {
  readonly context: ClientContext<unknown>;
  /** The nodes that it may ask, the one that last answered first. */
  order: readonly NodeId[];
  /** The process that knows it. */
  process?: ClientProcess | undefined;
}

/** The program of an adapter's `client: { program }`, for one cluster. One process at a time serves all clients. */
export class ClientProgram {
  private readonly failures: ClientFailures;
  private readonly lines = new LineCodec();
  private readonly log = new GuestLog();
  private readonly silent = new SilentNodes();
  private readonly addresses: ReadonlyMap<NodeId, string>;
  /** The operations that wait for a process. Their time begins when they are sent. */
  private readonly held = new Map<Session, () => void>();
  private process: ClientProcess | undefined;
  private hasStarted = false;
  private pauseMs: number = PAUSE_MS.first;
  private restartTimer: TimerHandle;
  private stoppedUs: Micros | undefined;

  /** @throws AssayError `plugin` if the nodes lack the port that the adapter names */
  constructor(
    private readonly plan: Pick<RunPlan, 'system' | 'options'>,
    private readonly cluster: Pick<Cluster, 'clock' | 'nodes' | 'programs' | 'address'>,
    private readonly onFailure: (failure: ClientFailure) => void,
  ) {
    this.failures = new ClientFailures(plan.options.concurrency);
    this.addresses = new Map(cluster.nodes.map((node) => [node, addressOf(plan.system, node)]));
    if (plan.system.programOfClient?.answers)
      registerAdminCalls(cluster.address, new ProgramAdminClient(this.addresses, () => this.process));
  }

  /**
   * Resolves once the program is ready.
   *
   * @throws AssayError `plugin` if it fails before
   */
  async start(): Promise<void> {
    this.launch();
    while (!this.hasStarted) {
      const { first } = this.failures;
      if (first) {
        this.stop();
        throw new AssayError('plugin', describeFailure(first), FAILURE_ADVICE[first.kind]);
      }
      await sleep(this.cluster.clock, usFromMs(10));
    }
  }

  readonly client = (context: ClientContext<unknown>): Client => {
    const { home, nodes, random, id } = context;
    const session: Session = { context, order: home === undefined ? random.shuffle(nodes) : [home] };
    return {
      invoke: (operation) => new Promise((done) => this.invoke(session, operation, done)),
      close: () => {
        if (this.held.delete(session)) this.failures.lost++;
        session.process?.close(id);
        session.process = undefined;
      },
    };
  };

  get isMostlyBroken(): boolean {
    return this.failures.isMostlyBroken(this.nowUs);
  }

  /** @param error what has ended the run, if anything. A limit of the simulator names the machine that met it. */
  conclude(error = ''): CheckResult | undefined {
    const [line = ''] = error.split('\n');
    return this.failures.conclude(this.nowUs, line.includes(`${CLIENT_MACHINE} `) ? line : undefined);
  }

  /** Call it before the cluster is removed, or the program's end would count as a failure. */
  stop(): void {
    this.stoppedUs = this.nowUs;
    if (this.restartTimer !== undefined) this.cluster.clock.clearTimer(this.restartTimer);
    this.process?.stop();
    this.process = undefined;
  }

  saveLog(run: SaveTarget): void {
    if (this.log.lines.length > 0) saveLog(run, CLIENT_MACHINE, this.log.lines);
  }

  private get nowUs(): Micros {
    return this.stoppedUs ?? this.cluster.clock.nowUs();
  }

  private launch(): void {
    const { clock, programs } = this.cluster;
    invariant(programs, () => 'the cluster has no machine for the client program');
    this.process = new ClientProcess({
      clock,
      lines: this.lines,
      log: this.log,
      startTimeoutMs: Math.max(START_TIMEOUT_MS, this.plan.options.startTimeoutMs ?? 0),
      start: (listeners) => programs.start(CLIENT_MACHINE, { args: [], ...listeners }),
      onReady: () => {
        this.hasStarted = true;
        this.failures.onReady(clock.nowUs());
        const held = [...this.held.values()];
        this.held.clear();
        for (const send of held) send();
      },
      onFailure: (failure, downSinceUs) => {
        this.failures.add(failure);
        if (!this.hasStarted) return;
        this.onFailure(failure);
        if (downSinceUs !== undefined) this.restart(downSinceUs);
      },
    });
  }

  private restart(downSinceUs: Micros): void {
    this.failures.onDown(downSinceUs);
    this.pauseMs = this.process?.hasAnswered ? PAUSE_MS.first : Math.min(2 * this.pauseMs, PAUSE_MS.longest);
    this.process = undefined;
    this.restartTimer = this.cluster.clock.setTimer(usFromMs(this.pauseMs), () => {
      this.failures.restarts++;
      this.launch();
    });
  }

  private invoke(session: Session, operation: Operation, done: (answer: Answer) => void): void {
    this.failures.operations++;
    if (session.process && session.process !== this.process) {
      // The run replaces a client after this outcome. A new connection under the old name could break the order that a
      // system promises within a session. Outside the history, as in the wait for a first read, a client may go on.
      session.process = undefined;
      this.failures.lost++;
      done({ type: 'info', error: 'the client has ended with its program' });
    } else if (this.process?.isReady) this.send(session, operation, done);
    else this.held.set(session, () => this.send(session, operation, done));
  }

  private send(session: Session, { f, key, value, node }: Operation, done: (answer: Answer) => void): void {
    const { id, timeoutMs, home, prepared } = session.context;
    const named = home ?? session.order.find((each) => each === node);
    const nodes = withFirst(session.order, named ?? this.silent.firstOther(session.order, this.nowUs));
    const addressOf = (each: NodeId): string => this.addresses.get(each) as string;
    const request = {
      client: id,
      timeoutMs: Math.ceil(timeoutMs),
      nodes: nodes.map(addressOf),
      node: named && addressOf(named),
      f,
      ...(key !== undefined && { key }),
      ...(value !== undefined && { value }),
      prepared: asJson(prepared),
    };
    const sentUs = this.nowUs;
    session.process = this.process as ClientProcess;
    session.process.ask(request, (outcome, { node: said, isLost }) => {
      if (isLost) this.failures.lost++;
      const asked = this.cluster.nodes.find((each) => said === each || said === addressOf(each));
      const isSilent =
        outcome.type === 'info' || (outcome.type === 'fail' && this.nowUs - sentUs > usFromMs(timeoutMs) / 2);
      if (asked === undefined) {
        // Otherwise a client would spend each timeout on a node without power, and the cluster would get the blame.
        if (isSilent && !named) session.order = [...nodes.slice(1), ...nodes.slice(0, 1)];
        return done(outcome);
      }
      if (isSilent) this.silent.avoid(asked, this.nowUs);
      else this.silent.answered(asked);
      if (outcome.type === 'ok' && session.order.includes(asked)) session.order = withFirst(session.order, asked);
      done({ ...outcome, node: asked });
    });
  }
}

function withFirst(nodes: readonly NodeId[], first: NodeId | undefined): readonly NodeId[] {
  return first === undefined ? nodes : [first, ...nodes.filter((node) => node !== first)];
}

/** Where the client's machine reaches a node. */
function addressOf(system: RunPlan['system'], id: NodeId): string {
  const { guest, image } = nodeTraitsOf(system);
  const server = guest ?? image;
  invariant(server, () => 'a client program needs servers');
  const { clientPort, ports = {}, hostNames: [host = id] = [] } = forNode(server, id);
  const name = system.programOfClient?.port;
  const port = name === undefined ? clientPort : ports[name];
  if (port !== undefined) return `${host}:${port}`;
  const wayOut = "Add the port to `ports` of the adapter's node, or remove `client.port`.";
  throw new AssayError('plugin', `${id} has no port with the name "${name}", which \`client.port\` names`, wayOut);
}

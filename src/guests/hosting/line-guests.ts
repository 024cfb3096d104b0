import { LIMITS } from '../../backends/lines/limits.js';
import { RunFileWriter } from '../../backends/lines/saved-files.js';
import { CallbackPacket, type LinkNetwork } from '../../backends/network/network.js';
import type { OnArrival } from '../../backends/sim/wiretap.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { Exchange, Parcel, ProgramNode } from '../../core/contracts/program.js';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import { AssayError, invariant } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Clock } from '../../core/ports/clock.js';
import type { Link } from '../../core/ports/faults.js';
import type { ProbeResult } from '../../core/ports/probe.js';
import type { Requests } from '../../core/ports/requests.js';
import { originalOf } from '../../core/ports/traitors.js';
import { readText } from '../../core/reading/read-text.js';
import { RestartBacklogs } from './backlogs.js';
import type { GuestNode, LaunchSpec } from './guest-node.js';
import type { GuestRole } from './guest-role.js';
import type { GuestWorld } from './guest-world.js';
import type { GuestPrograms } from './programs.js';

/**
 * The time that a line takes to reach a node's stdin. Without this delay, a node could query a service forever while no
 * time passes.
 */
const INPUT_US = 250;

const LINES_SHOWN = 16;

interface Context extends GuestWorld {
  readonly clock: Clock;
  readonly network: LinkNetwork;
  readonly programs: GuestPrograms;
  readonly nodes: ReadonlyMap<NodeId, GuestNode>;
}

/** Guests that read and write lines: the simulator's side of a `LineProtocol`. */
export class LineGuests implements GuestRole {
  readonly requests: Requests;
  readonly checksummedFiles: string | undefined;
  private readonly exchange: Exchange;
  private readonly saved: RunFileWriter;
  private readonly starts = new Map<NodeId, ProbeResult | 'starting'>();
  private readonly backlogs: RestartBacklogs;
  private readonly getsBacklog = new Set<NodeId>();
  private wasCarried = false;
  /** Whether a message of another node is arriving. Any other line is a request. */
  private isDelivering = false;

  constructor(
    private readonly context: Context,
    private readonly node: ProgramNode,
  ) {
    const { world, clock, options } = context;
    this.checksummedFiles = node.checksummedFiles;
    this.backlogs = new RestartBacklogs(world, options.random.fork('backlogs'));
    this.saved = new RunFileWriter(options, LIMITS.saved);
    this.exchange = node.protocol(options.systemOptions, readText).connect({
      nodes: options.nodes,
      workload: options.workload,
      clock: {
        nowUs: () => clock.nowUs(),
        wallMs: () => clock.wallMs(),
        clearTimer: (timer) => clock.clearTimer(timer),
        setTimer: (afterUs, fire) =>
          clock.setTimer(afterUs, () => {
            world.linger();
            fire();
          }),
      },
      random: options.random.fork('protocol'),
      write: (id, line) => this.write(id, line),
      carry: (link, parcel) => this.carry(link, parcel),
      mayHaveFailedWrite: options.mayHaveFailedWrite,
      votersAt: options.votersAt,
      raftWire: options.raftWire,
      sides: context.tcp.twins.sides,
      save: (file, line) => {
        this.saved.add(file, line);
        options.onSave?.(file, line);
      },
      note: options.onNote,
    });
    this.requests = this.exchange.requests;
  }

  launch(_node: NodeId, options: OptionValues): LaunchSpec {
    const wanted = this.node.program(options);
    const { program, name } = this.context.programs.of(wanted);
    return { program, args: [name, ...wanted.args], env: {}, files: {} };
  }

  started(id: NodeId): void {
    const node = this.context.nodes.get(id) as GuestNode;
    const { incarnation } = node;
    this.starts.set(id, 'starting');
    void this.exchange.started(id).then((result) => {
      if (result.confirmed) node.served();
      if (node.incarnation === incarnation || !node.alive) this.starts.set(id, result);
    });
    if (this.getsBacklog.delete(id)) this.backlogs.deliverTo(id);
  }

  keepBacklog(id: NodeId): void {
    this.getsBacklog.add(id);
  }

  betrays(id: NodeId): void {
    this.exchange.distrust?.(id);
  }

  ended(id: NodeId): void {
    this.exchange.ended(id);
    this.context.world.linger();
  }

  read(id: NodeId, line: string): void {
    this.wasCarried = false;
    this.exchange.read(id, line);
    // The line may have answered a client, so let the harness's promises run before the next event.
    if (!this.wasCarried) this.context.world.linger();
  }

  /** A node whose start timed out also counts as ready, because a pause may outlast the protocol's timeout. */
  isReady({ id }: GuestNode): boolean {
    return this.starts.get(id) !== 'starting';
  }

  /** @throws AssayError `not-ready` if a node has failed to start */
  async haveStarted(): Promise<boolean> {
    for (const [id, start] of this.starts) {
      if (start === 'starting' || start.confirmed) continue;
      const log = this.context.nodes.get(id)?.log.tail(LINES_SHOWN) ?? [];
      const told = log.length > 0 ? [`The last lines of ${id}'s log:`, ...log] : [`${id} wrote nothing to its stderr.`];
      const wayOut = 'A node must read stdin, flush stdout after each line, and run until it is killed.';
      throw new AssayError(
        'not-ready',
        [`The cluster did not come up: ${id} ${start.detail}`, ...told].join('\n'),
        wayOut,
      );
    }
    return this.context.options.nodes.every((id) => typeof this.starts.get(id) === 'object');
  }

  checks(): CheckResult[] {
    const verdicts = this.exchange.conclude();
    this.saved.flush();
    return verdicts;
  }

  private write(id: NodeId, line: string): boolean {
    const { world, nodes } = this.context;
    const node = nodes.get(id);
    if (!node?.alive) return false;
    const { incarnation } = node;
    const isRequest = !this.isDelivering;
    world.at(world.nowUs + INPUT_US, { happen: () => node.feed(incarnation, Buffer.from(`${line}\n`), isRequest) });
    return true;
  }

  private carry({ from, to }: Link, parcel: Parcel): void {
    const { world, network, nodes, options, tcp } = this.context;
    const { sides } = tcp.twins;
    // A twin shares the links of its node.
    const link = network.link(originalOf(from), originalOf(to));
    invariant(link, () => `there is no link from ${from} to ${to}`);
    this.wasCarried = true;
    options.onSend?.(world.nowUs, link.link, parcel.content);
    if (to === link.link.to) this.backlogs.add(link, parcel);
    if (sides.hasTwin(link.link.from) && !link.isSilent && nodes.get(to)?.alive)
      sides.say(from, link.link.to, this.exchange.gistOf?.(parcel.content) ?? JSON.stringify(parcel.content));
    let onArrival: OnArrival | undefined;
    const arrive = () => {
      onArrival?.(nodes.get(to)?.alive === true);
      this.isDelivering = true;
      parcel.arrive();
      this.isDelivering = false;
    };
    const guarded = world.gate?.guarding(link.link, () => nodes.get(to)?.alive === true, arrive) ?? arrive;
    const transmit = () => {
      onArrival = world.wiretap?.({ from, to, link }, { kind: 'message', content: parcel.content });
      link.transmit(new CallbackPacket(link, guarded));
    };
    world.at(world.nowUs + parcel.latencyUs, { happen: transmit });
  }
}

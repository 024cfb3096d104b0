import { setTimeout as wait } from 'node:timers/promises';
import { ANY_CLIENT_PORT } from '../../../core/contracts/test-commands.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrThrow } from '../../../core/kernel/maps.js';
import type { InjectedFault, Link } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { MachineId } from '../../../core/ports/programs.js';
import { activeFault } from '../../active-fault.js';
import { oneAtATime } from '../../one-at-a-time.js';
import type { NodeContainer } from '../containers/node-container.js';
import { describeLink, healToleranceMs, judgeDatagrams, judgeRoundTrip } from './link-probes.js';
import { type DockerLinkFault, LinkRules } from './link-rules.js';
import { combineProbes } from './list-entry-fault.js';
import type { SidecarClient } from './sidecars.js';

const PROBE_ATTEMPTS = 5;
const PROBE_PAUSE_MS = 250;
/**
 * How much longer than requested a delay may be, because a busy machine adds to it. A shorter delay than requested is a
 * failed injection.
 */
const LONGER_DELAY_TOLERANCE_MS = 2000;

/** The latest measurement of one link. */
interface LinkProbe extends ProbeResult {
  readonly link: Link;
  /** Whether the probe reached the other node. */
  readonly isMeasured: boolean;
}

export interface LinkFaultsOptions {
  /** The companions are among them. */
  readonly nodes: ReadonlyMap<NodeId, NodeContainer>;
  readonly companions: readonly MachineId[];
  readonly sidecars: SidecarClient;
  readonly peerPorts: readonly number[];
  /** Told from whom a machine surely drops all packets: nobody while its rules change. */
  readonly onCuts?: (node: NodeId, senders: readonly NodeId[]) => Promise<void> | undefined;
}

/** Injects cuts, losses and delays: installs the rules of `link-rules.ts` and measures the links. */
export class LinkFaultInjector {
  /** The faults whose rules are installed, or are being installed. */
  private readonly rules = new LinkRules();
  /** Changes of rules take turns, because each node's rules are computed from all faults in force. */
  private readonly takeTurn = oneAtATime();
  private changesBegun = 0;

  constructor(private readonly options: LinkFaultsOptions) {}

  async inject(fault: DockerLinkFault): Promise<InjectedFault> {
    const token = await this.change(fault, () => this.rules.add(fault));
    const probe = await this.probe(fault, false);
    return activeFault(probe, async () => {
      await this.change(fault, () => this.rules.remove(token));
      return await this.probe(fault, true);
    });
  }

  private change<Result>({ links }: DockerLinkFault, change: () => Result): Promise<Result> {
    const { nodes, sidecars, onCuts } = this.options;
    const touched = new Set(links.flatMap(({ from, to }) => [from, to]));
    return this.takeTurn(async () => {
      this.changesBegun++;
      const result = change();
      const addresses = new Map([...nodes].map(([id, node]) => [id, node.address]));
      await Promise.all(
        [...touched].map(async (id) => {
          const { script, routes } = this.rules.rulesOf(id, addresses, this.delayedPorts(id));
          await onCuts?.(id, []);
          // The relay must listen before the rules redirect connections to it.
          await sidecars.setRoutes(id, routes);
          const { exitCode, output } = await getOrThrow(nodes, id).executeInNetwork(['sh', '-c', script]);
          if (exitCode !== 0) throw new AssayError('harness', `iptables failed at ${id}: ${output.trim()}`);
          const isCut = (from: NodeId) => this.rules.stateOf({ from, to: id }).cut;
          await onCuts?.(id, [...nodes.keys()].filter(isCut));
        }),
      );
      return result;
    });
  }

  /** The ports to which a machine's connections can be delayed. A companion uses those for clients too. */
  private delayedPorts(id: MachineId): readonly number[] {
    const { nodes, companions, peerPorts } = this.options;
    if (!companions.includes(id)) return peerPorts;
    const ofClients = [...nodes.values()].flatMap(({ spec }) => [
      spec.clientPort,
      ...Object.values(spec.namedPorts ?? {}),
    ]);
    return [...new Set([...peerPorts, ...ofClients])].filter((port) => port !== ANY_CLIENT_PORT);
  }

  /**
   * Measures the links, and retries those not yet confirmed, because a busy machine can distort a measurement. If
   * another fault changes the rules during an attempt, that attempt does not count. The next attempt then runs in
   * {@link takeTurn}, so that rule changes wait for it.
   */
  private async probe(fault: DockerLinkFault, isHealed: boolean): Promise<ProbeResult> {
    const probes = new Map<string, LinkProbe>();
    const measure = async () => {
      const open = fault.links.filter((link) => !probes.get(describeLink(link))?.confirmed);
      for (const probe of await this.measure(fault, open, isHealed)) probes.set(describeLink(probe.link), probe);
      // The summary quotes the first probes: put those with a measured time first.
      return combineProbes([...probes.values()].sort((a, b) => Number(b.isMeasured) - Number(a.isMeasured)));
    };
    let isDisturbed = false;
    for (let attempt = 1; ; ) {
      if (!isDisturbed) await this.takeTurn(async () => undefined);
      const changesBefore = this.changesBegun;
      const probe = await (isDisturbed ? this.takeTurn(measure) : measure());
      isDisturbed = !isDisturbed && changesBefore !== this.changesBegun;
      if (probe.confirmed || (attempt === PROBE_ATTEMPTS && !isDisturbed)) return probe;
      if (!isDisturbed) attempt++;
      await wait(PROBE_PAUSE_MS);
    }
  }

  private measure(fault: DockerLinkFault, links: readonly Link[], isHealed: boolean): Promise<LinkProbe[]> {
    if (fault.kind !== 'delay') return this.countDatagrams(fault.kind, links);
    return this.measureRoundTrips(links, isHealed ? healToleranceMs(fault) : LONGER_DELAY_TOLERANCE_MS);
  }

  private async countDatagrams(kind: 'cut' | 'loss', links: readonly Link[]): Promise<LinkProbe[]> {
    // A few datagrams are enough to show a cut. Estimating a loss rate takes many.
    const count = kind === 'cut' ? 20 : 300;
    const arrived = await this.options.sidecars.countDatagrams(links, count);
    return links.map((link, index) => {
      const probe = judgeDatagrams(this.rules.stateOf(link), count, arrived[index] ?? 0);
      return { ...probe, detail: `${describeLink(link)}: ${probe.detail}`, link, isMeasured: true };
    });
  }

  private async measureRoundTrips(links: readonly Link[], toleranceMs: number): Promise<LinkProbe[]> {
    const senders = [...new Set(links.map(({ from }) => from))];
    const probes = await Promise.all(
      senders.map(async (from) => {
        const peers = links.filter((link) => link.from === from).map(({ to }) => to);
        const states = new Map(
          peers.map((to) => [
            to,
            { out: this.rules.stateOf({ from, to }), back: this.rules.stateOf({ from: to, to: from }) },
          ]),
        );
        const longestMs = Math.max(
          ...[...states.values()].flatMap(({ out, back }) => [out.delay, back.delay].map((d) => d.meanMs + d.jitterMs)),
        );
        const measured = await this.options.sidecars.roundTripsMs(from, peers, 8 * longestMs + 2000);
        return [...states].map(([to, { out, back }]): LinkProbe => {
          const measuredMs = measured[to] ?? null;
          const probe = judgeRoundTrip(out, back, measuredMs, toleranceMs);
          const detail = `${from}→${to}→${from}: ${probe.detail}`;
          return { ...probe, detail, link: { from, to }, isMeasured: measuredMs !== null };
        });
      }),
    );
    return probes.flat();
  }
}

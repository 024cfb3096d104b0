import type { Abilities } from '../../../core/contracts/system.js';
import { AssayError, invariant } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Fault, Faults, InjectedFault } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import { type ActiveFault, activeFault } from '../../active-fault.js';
import { withStopSignals } from '../../graceful-stop.js';
import type { RequestDelays } from '../../network/request-delays.js';
import type { MessageCarrier } from '../carrier.js';
import type { RestartableNode } from '../restartable-node.js';
import type { WallClock } from './wall-clock.js';

interface FaultPorts {
  readonly abilities: Abilities;
  readonly machines: ReadonlyMap<NodeId, RestartableNode>;
  /** Empty if clocks cannot jump. */
  readonly wallClocks: ReadonlyMap<NodeId, WallClock>;
  readonly carrier: MessageCarrier;
  readonly late: RequestDelays;
}

type Act = (machine: RestartableNode) => Promise<ProbeResult>;

/** Injects faults into a cluster of processes. */
export class ProcessFaults implements Faults {
  constructor(private readonly ports: FaultPorts) {}

  async inject(fault: Fault): Promise<InjectedFault> {
    const ability = this.ports.abilities[fault.kind];
    if (!ability.able) throw new AssayError('unsupported', `process cannot do ${fault.kind}: ${ability.reason}`);
    const active = await this.begin(fault);
    return activeFault(await active.confirm(), (onJoining) => active.undo(onJoining));
  }

  private begin(fault: Fault): ActiveFault | Promise<ActiveFault> {
    if ('links' in fault && fault.kind !== 'reset') return this.ports.carrier.disturb(fault);
    switch (fault.kind) {
      case 'late-requests':
        return this.ports.late.inject(fault);
      case 'kill':
        return this.kill(fault.nodes, fault.graceMs);
      case 'pause':
        return this.onEach(fault.nodes, {
          begin: (machine) => machine.pause(),
          undo: (machine) => machine.resume(fault.requestsFirst === true),
        });
      case 'clock-jump':
        return this.onEach(fault.nodes, { begin: this.jump(fault.byMs), undo: this.jump(-fault.byMs) });
      default:
        throw new AssayError('harness', `the backend process declares ${fault.kind}, but cannot inject it`);
    }
  }

  private jump(byMs: number): Act {
    return (machine) => {
      const clock = this.ports.wallClocks.get(machine.id);
      invariant(clock, () => `${machine.id} runs without the library that changes clocks`);
      return clock.jump(byMs, machine);
    };
  }

  private kill(nodes: readonly NodeId[], graceMs: number | undefined): ActiveFault {
    const down = this.onEach(nodes, { begin: (machine) => machine.kill(graceMs), undo: (machine) => machine.revive() });
    if (graceMs === undefined) return down;
    const machines = nodes.flatMap((node) => this.ports.machines.get(node) ?? []);
    const signals = machines.map(({ id, ports }) => [id, ports.stopSignal] as const);
    return { ...down, confirm: async () => withStopSignals(await down.confirm(), signals) };
  }

  private onEach(nodes: readonly NodeId[], { begin, undo }: { begin: Act; undo: Act }): ActiveFault {
    const machines = nodes.flatMap((node) => this.ports.machines.get(node) ?? []);
    const onAll = async (act: Act): Promise<ProbeResult> => {
      const probes = await Promise.all(machines.map(act));
      const forced = probes.flatMap((probe) => probe.forced ?? []);
      return {
        ...(forced.length > 0 && { forced }),
        confirmed: probes.length > 0 && probes.every((probe) => probe.confirmed),
        detail: probes.map(({ detail }, index) => `${machines[index]?.id}: ${detail}`).join('; '),
      };
    };
    return { confirm: () => onAll(begin), undo: () => onAll(undo) };
  }
}

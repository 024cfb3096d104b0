import { nodeTraitsOf } from '../../../core/contracts/node-traits.js';
import { withOptionChanges } from '../../../core/contracts/program-options.js';
import type { System } from '../../../core/contracts/system.js';
import type { OptionValues } from '../../../core/contracts/upgrades.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { InjectedFault } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { Requests } from '../../../core/ports/requests.js';
import type { TimeoutContext } from '../../patience.js';
import { checkUpgradedOptions } from '../../upgrades.js';
import type { NodeSpec } from '../containers/container-spec.js';
import type { NodeContainer } from '../containers/node-container.js';
import { injectAsListEntry } from './list-entry-fault.js';
import { retryProbe } from './retry-probe.js';

const TIMEOUT_MS = 2000;

export interface NodeUpgradesContext extends TimeoutContext {
  readonly system: System;
  readonly requests: Requests;
  /** The system's options at the start of the run. */
  readonly original: OptionValues;
  /** The command that a node runs with these options. */
  readonly commandOf: (node: NodeId, options: OptionValues) => Pick<NodeSpec, 'command' | 'env'>;
  /** Called when clients must stop sending requests to a node. */
  readonly onDown: (node: NodeId) => void;
  /** Waits until the node answers, unless another fault keeps it down or paused. */
  readonly probeServing: (node: NodeId) => Promise<ProbeResult>;
}

/** Restarts one node with different system options. If several faults change the same option, the latest wins. */
export class NodeUpgrades {
  private readonly changes = new Map<symbol, OptionValues>();

  constructor(
    private readonly node: NodeContainer,
    private readonly ports: NodeUpgradesContext,
  ) {}

  change(options: OptionValues): Promise<InjectedFault> {
    return injectAsListEntry(this.changes, options, () => this.restart(Object.keys(options)));
  }

  private async restart(changed: readonly string[]): Promise<ProbeResult> {
    const { node, ports } = this;
    const options: OptionValues = withOptionChanges(ports.system.options, ports.original, ...this.changes.values());
    const hold = await node.hold('down');
    ports.onDown(node.id);
    await node.changeCommand(ports.commandOf(node.id, options));
    await node.release(hold);
    const serving = await ports.probeServing(node.id);
    if (!serving.confirmed || node.isSpoilt) return serving;
    const wanted = Object.fromEntries(changed.map((name) => [name, options[name]]));
    return await retryProbe(node, ports, () => this.probe(wanted));
  }

  private async probe(wanted: OptionValues): Promise<ProbeResult> {
    const { id } = this.node;
    const state = await this.node.processState();
    if (state !== 'running') {
      return {
        confirmed: true,
        detail: `${id} is ${state}: another fault holds it; its next start has the new options`,
      };
    }
    const { confirmed, detail } = checkUpgradedOptions(await this.reported(wanted), wanted);
    return { confirmed, detail: `${id} ${detail}` };
  }

  private async reported(wanted: OptionValues): Promise<unknown> {
    const { system, requests } = this.ports;
    if (!nodeTraitsOf(system).hosted) {
      return system.upgrades?.reported ? await system.upgrades.reported(requests, this.node.id, wanted) : {};
    }
    const reply = await requests.request(this.node.id, { method: 'GET', path: '/options', timeoutMs: TIMEOUT_MS });
    return reply.kind === 'answered' ? reply.body : undefined;
  }
}

import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrThrow } from '../../../core/kernel/maps.js';
import type { Random } from '../../../core/kernel/random.js';
import { msFromUs } from '../../../core/kernel/units.js';
import { type Fault, type InjectedFault, stopsGracefully } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import { activeFault } from '../../active-fault.js';
import { withForcedKills, withStopSignals } from '../../graceful-stop.js';
import { FAULT_TIMEOUTS_MS, FaultAwareTimeout, type TimeoutContext } from '../../patience.js';
import type { NodeContainer } from '../containers/node-container.js';
import { combineProbes } from './list-entry-fault.js';
import { retryProbe } from './retry-probe.js';

/** The node program looks for this file at boot; see src/consensus/node/ports/power-loss.ts. */
const POWER_LOSS_FILE = 'power-loss.json';
/** The most unsynced bytes that survive a power failure: enough to tear a record in its middle. */
const MAX_TORN_BYTES = 256;

export interface ProcessFaultsOptions extends TimeoutContext {
  readonly nodes: ReadonlyMap<NodeId, NodeContainer>;
  /** The nodes' data folder in their containers. */
  readonly dataDir: string;
  readonly random: Random;
  /** Extends the timeout for a restart while other faults are in force. */
  readonly startTimeoutMs?: number | undefined;
  /** Called when clients must stop sending requests to a node. */
  readonly onDown: (node: NodeId) => void;
  /** Waits until the node answers clients; false if it does not in time. */
  readonly untilServing: (node: NodeId) => Promise<boolean>;
  /** Whether the node answers a client now. */
  readonly answers: (node: NodeId) => Promise<boolean>;
  readonly isAnyFaultInForce: () => boolean;
}

export type ProcessFault = Extract<Fault, { kind: 'kill' | 'pause' | 'power' }>;

/** Kills, pauses and restarts servers. */
export class ProcessFaults {
  /** The probe result of the latest power failure, for each server that has a disk of its own. */
  private readonly powerCuts = new Map<NodeId, ProbeResult>();

  constructor(private readonly options: ProcessFaultsOptions) {}

  async inject(fault: ProcessFault): Promise<InjectedFault> {
    const forced: NodeId[] = [];
    const hold = (id: NodeId) =>
      stopsGracefully(fault) ? this.stop(id, fault.graceMs, forced) : this.hold(fault.kind, id);
    const tokens = await Promise.all(fault.nodes.map(hold));
    const probe = combineProbes(await Promise.all(fault.nodes.map((id) => this.probeHeld(fault.kind, id))));
    const signals = stopsGracefully(fault) ? fault.nodes.map((id) => [id, this.node(id).stopSignal] as const) : [];
    return activeFault(withForcedKills(withStopSignals(probe, signals), forced), async () => {
      await Promise.all(fault.nodes.map((id, index) => this.release(id, tokens[index])));
      return combineProbes(await Promise.all(fault.nodes.map((id) => this.probeReleased(id))));
    });
  }

  /** @param forced gets the node if it needs SIGKILL */
  private async stop(id: NodeId, graceMs: number, forced: NodeId[]): Promise<symbol> {
    const { process, stopSignal } = this.node(id);
    const { token, result: hasExited } = await process.holdGracefully(this.options.clock, stopSignal, graceMs);
    this.options.onDown(id);
    if (!hasExited) forced.push(id);
    return token;
  }

  private async hold(kind: ProcessFault['kind'], id: NodeId): Promise<symbol> {
    const node = this.node(id);
    if (kind === 'pause') return await node.hold('paused');
    const cut = kind === 'power' && node.hasOwnDisk ? await node.cutPower() : undefined;
    if (cut) this.powerCuts.set(id, cut.probe);
    const token = cut?.token ?? (await node.hold('down'));
    this.options.onDown(id);
    if (kind === 'power' && !node.hasOwnDisk) {
      const tornBytes = this.options.random.int(0, MAX_TORN_BYTES);
      await node.putFile(this.options.dataDir, POWER_LOSS_FILE, JSON.stringify({ tornBytes }));
    }
    return token;
  }

  private async release(id: NodeId, token: symbol | undefined): Promise<void> {
    if (token !== undefined) await this.node(id).release(token);
  }

  private async probeHeld(kind: ProcessFault['kind'], id: NodeId): Promise<ProbeResult> {
    const node = this.node(id);
    if (kind === 'pause') {
      // Extend the probe's timeout while another fault holds the node down, because the pause takes effect only after
      // the restart. The node's own `isHindered` would also count this pause, and so extend the timeout forever.
      const restarting = {
        get isHindered() {
          return node.isHeld('down');
        },
      };
      return await retryProbe(restarting, this.options, () => this.probePaused(id));
    }
    const state = await node.processState();
    const died = { confirmed: state === 'stopped', detail: `${id} is ${state} (exit code ${await node.exitCode()})` };
    if (kind === 'kill') return died;
    const cut = this.powerCuts.get(id);
    if (cut) return { confirmed: died.confirmed && cut.confirmed, detail: `${died.detail}; ${cut.detail}` };
    const marked = await node.hasFile(`${this.options.dataDir}/${POWER_LOSS_FILE}`);
    return {
      confirmed: died.confirmed && marked,
      detail: `${died.detail}; its next start ${marked ? 'drops' : 'keeps'} its unsynced writes`,
    };
  }

  private async probePaused(id: NodeId): Promise<ProbeResult> {
    const state = await this.node(id).processState();
    if (state === 'stopped') return { confirmed: false, detail: `${id} is down: it cannot be paused` };
    const answered = await this.options.answers(id);
    return {
      confirmed: state === 'paused' && !answered,
      detail: `${id} is ${state} and ${answered ? 'answers' : 'does not answer'}`,
    };
  }

  /** Waits until the node answers, unless another fault keeps it down or paused. */
  async probeReleased(id: NodeId): Promise<ProbeResult> {
    const node = this.node(id);
    const { clock } = this.options;
    const beganUs = clock.nowUs();
    const patience = new FaultAwareTimeout(
      this.options,
      Math.max(FAULT_TIMEOUTS_MS.restart, this.options.startTimeoutMs ?? 0),
    );
    for (;;) {
      if (node.isSpoilt) return { confirmed: true, detail: `${id} need not answer: another fault spoils its disk` };
      // Another fault may still keep the node down or paused, or do so again. Then confirm that the node is not
      // running, instead of waiting for an answer.
      if (isHeld(node)) {
        const state = await node.process.examine();
        const confirmed = state !== 'running';
        // If the node is running, check again: the other fault has ended meanwhile, or the next one has only just
        // begun.
        if (isHeld(node) && (confirmed || patience.isOver())) {
          return { confirmed, detail: `${id} is ${state}: another fault still holds it` };
        }
        continue;
      }
      const hadOthers = this.options.isAnyFaultInForce();
      const { releases } = node.process;
      const serving = await this.options.untilServing(id);
      const tookMs = Math.round(msFromUs(clock.nowUs() - beganUs));
      const detail = `${id} ${serving ? 'answers' : 'does not answer'} after ${tookMs} ms`;
      // Keep waiting if other faults interfered: even a correct node may then serve nobody, for example without a
      // quorum.
      const wasHeld = () => node.isHeld('down') || node.process.releases > releases;
      const isExcused = (hadOthers || wasHeld() || this.options.isAnyFaultInForce()) && !patience.isOver();
      if (serving || !isExcused) return { confirmed: serving, detail };
      if ((await node.process.examine()) === 'stopped' && !wasHeld()) {
        return node.process.mayEnd
          ? { confirmed: true, detail: `${id} has ended, because it is no member of the cluster` }
          : { confirmed: false, detail };
      }
    }
  }

  private node(id: NodeId): NodeContainer {
    return getOrThrow(this.options.nodes, id);
  }
}

function isHeld(node: NodeContainer): boolean {
  return node.isHeld('down') || node.isHeld('paused');
}

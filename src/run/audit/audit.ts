import type { Cluster } from '../../backends/cluster.js';
import type { WorkloadRun } from '../../core/contracts/workload.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import type { Fault } from '../../core/ports/faults.js';
import type { Cues } from '../faults/cues.js';
import type { ActiveFault } from '../faults/fault-injector.js';
import { drawEpisode } from '../faults/nemesis-rounds.js';
import { renamedFault } from '../faults/roles.js';
import type { FaultLoad } from '../load/fault-load.js';
import type { PlannedNemesis } from '../plan/plan-nemesis.js';
import { AuditReads, type ReadsContext } from './audit-reads.js';
import { CrashOrder } from './crash-order.js';

interface AuditContext extends ReadsContext {
  readonly cluster: Pick<Cluster, 'clock' | 'nodes' | 'hasUnsyncedWrites'>;
  readonly workload: Pick<WorkloadRun, 'readsOf' | 'renewKeys'>;
  readonly cues: Cues;
  readonly faultLoad: FaultLoad;
  readonly leader: () => NodeId | undefined;
  /** The nodes that have returned from a restart with less than they had reported. */
  readonly suspects: () => readonly NodeId[];
  /** How many nodes the cluster needs to serve. */
  readonly quorum: number;
  readonly recoveryMs: number;
  /** Whether a check is still waiting for the cluster to serve. Giving up before it does would hide a standstill. */
  readonly awaitsVerdict: () => boolean;
  readonly note: (text: string) => void;
  readonly signal: AbortSignal;
}

/** How long all nodes are down together. */
const DOWN_US = usFromMs(50);

const POLL_US = usFromMs(20);

/** The share of the time for recovery within which a bare quorum should serve. */
const PATIENCE_SHARE = 1 / 3;

/**
 * Ends an episode by doing what would show a loss. The load moves on to fresh keys, and each node is asked for the old
 * ones. With a nemesis for it, all nodes then crash in a {@link CrashOrder}, and are asked again.
 */
export class Audit {
  readonly reads: AuditReads;
  private readonly order: CrashOrder;
  /** False once a bare quorum has not served. The system may need more nodes, and waiting again would only cost time. */
  private quorumServes = true;

  constructor(private readonly context: AuditContext) {
    const { cluster, quorum, random } = context;
    this.reads = new AuditReads(context);
    this.order = new CrashOrder(cluster.nodes, quorum, random.fork('order'));
  }

  /**
   * Call when the episode's faults are healed.
   *
   * @param recover waits until the whole cluster serves
   * @returns false if it does not
   */
  async run(crash: PlannedNemesis | undefined, recover: () => Promise<boolean>): Promise<boolean> {
    const { reads } = this;
    const { cluster, injector, signal } = this.context;
    this.renewKeys();
    if (!(await recover())) return false;
    await reads.askEach(cluster.nodes, reads.due());
    if (crash && !signal.aborted && !injector.hasLostNode && (await this.crashAll(crash))) {
      if (!(await recover())) return false;
      await reads.askEach(cluster.nodes, reads.due());
    }
    reads.endEpisode();
    return true;
  }

  /** Returns false if another fault keeps it from doing so. */
  private async crashAll(planned: PlannedNemesis): Promise<boolean> {
    const { cluster, injector, leader, note } = this.context;
    const { order, reads } = this;
    const fault = this.draw(planned);
    if (!fault) {
      note(`the audit of episode ${planned.episode} crashes no node, because another fault holds one`);
      return false;
    }
    const crash = (nodes: readonly NodeId[]): Promise<ActiveFault>[] => {
      const own = renamedFault(fault, (node) => (nodes.includes(node) ? [node] : []));
      return own && !injector.isBlocked(own) ? [injector.inject(planned.nemesis.name, own)] : [];
    };
    const heal = (faults: readonly ActiveFault[]) => Promise.all(faults.map((each) => injector.heal(each)));

    const forgetful = this.context.suspects();
    const absent = this.quorumServes ? order.absent({ leader: leader(), suspects: forgetful }) : [];
    const early = await Promise.all(crash(absent));
    await this.untilAcknowledged();
    const unsynced = fault.kind === 'power' ? cluster.nodes.filter((node) => cluster.hasUnsyncedWrites?.(node)) : [];
    const suspects = [...forgetful, ...unsynced];
    const present = cluster.nodes.filter((node) => !absent.includes(node));
    const witnesses = this.quorumServes ? order.witnesses(absent, { leader: leader(), suspects }) : present;
    const crashes = [crash(witnesses), crash(present.filter((node) => !witnesses.includes(node)))];
    this.renewKeys();
    const [first = [], last = []] = await Promise.all(crashes.map((each) => Promise.all(each)));

    await injector.hold(DOWN_US);
    const returned = heal([...early, ...first]);
    // A node may not finish its start while a peer is down, so wait for service and not for the heal.
    if (last.length > 0 && (await this.untilAcknowledged()))
      await reads.askEach([...witnesses, ...absent], reads.due());
    await Promise.all([returned, heal(last)]);
    return true;
  }

  /** The nemesis's fault, on all nodes. */
  private draw(planned: PlannedNemesis): Fault | undefined {
    const { cluster, injector, random, leader } = this.context;
    const { nodes } = cluster;
    if (nodes.some((node) => injector.isAway(node, planned.kinds))) return undefined;
    const [fault] =
      drawEpisode(planned, {
        options: { ...planned.options, target: 'all' },
        random: random.fork(`episode ${planned.episode}`),
        nodes,
        available: () => nodes,
        leader,
      })?.faults ?? [];
    return fault && ({ ...fault, nodes } as Fault);
  }

  /** Adds operations, and resolves right after the acknowledgement of an update. Returns false if none came. */
  private async untilAcknowledged(): Promise<boolean> {
    const { cluster, cues, faultLoad, recoveryMs, awaitsVerdict, signal } = this.context;
    const { clock } = cluster;
    const patienceUs = Math.round(usFromMs(PATIENCE_SHARE * recoveryMs));
    const wait = async (): Promise<boolean> => {
      for (let untilUs = clock.nowUs() + patienceUs; !signal.aborted; untilUs += POLL_US) {
        if (await cues.next('ack', 0, clock, untilUs)) return true;
        if (!awaitsVerdict()) break;
      }
      this.quorumServes = false;
      return false;
    };
    faultLoad.add(1);
    return await faultLoad.probing(wait());
  }

  private renewKeys(): void {
    const { load, workload } = this.context;
    load().renewKeys(() => workload.renewKeys?.());
  }
}

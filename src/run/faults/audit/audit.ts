import type { Cluster } from '../../../backends/cluster.js';
import type { Answer } from '../../../core/contracts/system.js';
import type { WorkloadRun } from '../../../core/contracts/workload.js';
import type { FaultEvent, Operation } from '../../../core/history/events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { usFromMs } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { type Fault, linksBetween } from '../../../core/ports/faults.js';
import type { ActiveFault } from '../../cluster/fault-injector.js';
import type { CueWaiter } from '../../context/trackers/cues.js';
import type { LoadAroundFaults } from '../../load/fault-load.js';
import { leavesBareQuorum, type PlannedNemesis } from '../../plan/plan-nemesis.js';
import { drawEpisode } from '../nemesis-rounds.js';
import { AuditReads, type ReadsContext } from './audit-reads.js';
import { BareQuorumAudit } from './bare-quorums.js';
import { CrashOrder, rolesByUnsyncedWrites } from './crash-order.js';
import { SuccessiveLeaderLoad } from './successors.js';
import { TargetedWrites } from './targeted-writes.js';

interface AuditContext extends ReadsContext {
  readonly cluster: Pick<Cluster, 'clock' | 'nodes' | 'hasUnsyncedWrites'>;
  readonly workload: Pick<WorkloadRun, 'readsOf' | 'renewKeys'>;
  readonly cues: CueWaiter;
  readonly faultLoad: LoadAroundFaults;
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

/**
 * Every third audit leaves the episode's keys at the heal, so that nothing overwrites them. The others do so once the
 * cluster serves, because a node that has just returned may decide an update by what it knew of them.
 */
const RENEWS_AT_ONCE = 3;

const POLL_US = usFromMs(20);

/** The share of the time for recovery within which a bare quorum should serve. */
const PATIENCE_SHARE = 1 / 3;

/**
 * Ends an episode by doing what would show a loss. The load moves on to fresh keys, and each node is asked for the old
 * ones. With a nemesis for it, all nodes then crash in a {@link CrashOrder}, and are asked again.
 */
export class DataLossCheck {
  readonly reads: AuditReads;
  readonly quorums: BareQuorumAudit;
  readonly successors: SuccessiveLeaderLoad;
  private readonly writes: TargetedWrites;
  private readonly order: CrashOrder;
  /** False once a bare quorum has not served. The system may need more nodes, and waiting again would only cost time. */
  private quorumServes = true;
  private audits = 0;

  constructor(private readonly context: AuditContext) {
    const { cluster, quorum, random } = context;
    this.reads = new AuditReads(context);
    this.writes = new TargetedWrites({ ...context, renewKeys: () => this.renewKeys() }, this.reads);
    const own = { ...context, random: random.fork('successors'), renewKeys: () => this.renewKeys() };
    this.successors = new SuccessiveLeaderLoad(own, this.reads, this.writes);
    this.quorums = new BareQuorumAudit({ ...own, random: random.fork('quorums') }, this.reads);
    this.order = new CrashOrder(cluster.nodes, quorum, random.fork('order'));
  }

  /** Call before the episode's faults, with the same nemeses as {@link run}. Undefined if there is nothing to wait for. */
  begin(nemeses: readonly PlannedNemesis[]): Promise<void> | undefined {
    const sparing = nemeses.find(leavesBareQuorum);
    return sparing && this.quorums.begin(this.injecting(sparing));
  }

  onOutcome(operation: Operation, answer: Answer): void {
    this.quorums.onOutcome(operation, answer);
    // A read would repair what the bare quorums are to show.
    this.reads.onOutcome(operation, answer, this.quorums.absent.length === 0);
  }

  /**
   * Call when the episode's faults are healed.
   *
   * @param nemeses those of the episode that have `after=episode` or `after=quorum`
   * @param recover waits until the whole cluster serves
   * @param catchUp waits for the lagging nodes, which the crash could cure. Undefined if there is none.
   * @returns false if the cluster does not serve
   */
  async run(
    nemeses: readonly PlannedNemesis[],
    recover: () => Promise<boolean>,
    catchUp: () => Promise<void> | undefined,
  ): Promise<boolean> {
    const { reads } = this;
    const { injector, signal } = this.context;
    const sparing = nemeses.find(leavesBareQuorum);
    const shown = sparing && (await this.quorums.end(this.injecting(sparing)));
    const renewsAtOnce = ++this.audits % RENEWS_AT_ONCE === 0;
    if (renewsAtOnce) this.renewKeys();
    if (!(await recover())) return false;
    if (!renewsAtOnce) this.renewKeys();
    // An older value may have been shown rightly, but then the newer one must not return.
    if (shown) await Promise.all(shown.nodes.map((node) => reads.askWhileItAnswers(node, shown.reads)));
    await reads.askEach();
    const catchingUp = catchUp();
    if (catchingUp) await catchingUp;
    const crashing = nemeses.filter((each) => each.after === 'episode');
    const hasCrashed = !signal.aborted && !injector.hasLostNode && (await this.crashAll(crashing));
    if (hasCrashed) {
      if (!(await recover())) return false;
      reads.recallSinceCrash();
      await reads.askEach();
    }
    reads.endEpisode(hasCrashed);
    this.writes.endEpisode();
    return true;
  }

  onFault(event: FaultEvent): void {
    const { phase, fault } = event;
    // A crash may lose writes, which later ones must not hide.
    if (phase === 'inject' && hasTrait(fault.kind, 'kills')) this.renewKeys();
    this.writes.onFault(event);
    this.quorums.onFault(event);
  }

  /** Returns false if no nemesis crashes the nodes, or another fault is in the way. */
  private async crashAll(nemeses: readonly PlannedNemesis[]): Promise<boolean> {
    const { cluster, injector, leader, suspects, note } = this.context;
    const { nodes } = cluster;
    const slowing = nemeses.find(({ kinds }) => kinds.includes('disk-slow'));
    const crashing = nemeses.find((each) => each !== slowing && each.kinds.length > 0);
    if (!crashing) return false;
    if (nodes.some((node) => injector.isAway(node, crashing.kinds))) {
      note(`the data-loss check of episode ${crashing.episode} crashes no node, because another fault holds one`);
      return false;
    }
    const [crash, slow] = [this.injecting(crashing), slowing && this.injecting(slowing)];
    const heal = (faults: readonly ActiveFault[]) => Promise.all(faults.map((each) => injector.heal(each)));

    const planned = this.quorumServes
      ? this.order.next(leader(), suspects())
      : { absent: [], witnesses: nodes, others: [] };
    const [early, slowed = []] = await Promise.all([crash(planned.absent), slow?.(planned.witnesses)]);
    await this.untilAcknowledged();
    const mayLose = (node: NodeId) => crashing.kinds.includes('power') && cluster.hasUnsyncedWrites?.(node) === true;
    const { witnesses, others } = rolesByUnsyncedWrites(planned, mayLose);
    const [first, last] = await Promise.all([crash(witnesses), crash(others)]);

    await Promise.all([heal(slowed), injector.hold(DOWN_US)]);
    const returned = heal([...early, ...first]);
    // Once this quorum has committed, the others can no longer repair a loss. A node may not finish its start while a
    // peer is down, so wait for service and not for the heal.
    const healLast = async () => {
      if (last.length > 0) await this.untilAcknowledged();
      await heal(last);
    };
    await Promise.all([returned, healLast()]);
    return true;
  }

  /** Draws the fault of the nemesis, and returns a function that injects it into any nodes. */
  private injecting(planned: PlannedNemesis): (nodes: readonly NodeId[]) => Promise<ActiveFault[]> {
    const { cluster, injector, random, leader } = this.context;
    const [drawn] =
      drawEpisode(planned, {
        options: { ...planned.options, target: 'all', shape: 'isolate-one' },
        random: random.fork(`episode ${planned.episode}`),
        nodes: cluster.nodes,
        available: () => cluster.nodes,
        leader,
      })?.faults ?? [];
    return async (nodes) => {
      const others = cluster.nodes.filter((node) => !nodes.includes(node));
      const fault =
        drawn && ({ ...drawn, ...('links' in drawn ? { links: linksBetween(nodes, others) } : { nodes }) } as Fault);
      if (!fault || nodes.length === 0 || injector.isBlocked(fault)) return [];
      return [await injector.inject(planned.nemesis.name, fault)];
    };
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

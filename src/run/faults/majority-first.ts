import type { HealedMajorityChecker } from '../../checkers/liveness/healed-majority.js';
import { nodesRemovedBy, type QuorumRule, quorumUnder } from '../../checkers/liveness/quorum.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { type Fault, linksBetween, nodesMostHitBy, nodesOf, stallsThread } from '../../core/ports/faults.js';
import type { ActiveFault, FaultInjector } from '../cluster/fault-injector.js';
import type { ClientLoad } from '../load/client-load.js';
import { stageOf } from '../plan/change-stages.js';
import type { PlannedNemesis } from '../plan/plan-nemesis.js';

/** The nemesis name of the cut that keeps the minority out. */
const NAME = 'majority-first';

const POLL_US = usFromMs(20);

/** Until the quorum serves, the gap between two operations is this share of the wait so far. */
const PROBES = { share: 0.12, leastUs: usFromMs(40), mostUs: usFromMs(400) } as const;

/** After that, a node that lags for this long gets one more operation, because a leader need not tell it of a commit. */
const NUDGE_US = usFromMs(8000);

const EVIDENCE_OPERATIONS = 20;

interface MajorityContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly injector: FaultInjector;
  readonly judge: HealedMajorityChecker;
  readonly cluster: QuorumRule;
  readonly load: () => ClientLoad;
  readonly hasEvidence: () => boolean;
  /** The node that has led last. */
  readonly leader: () => NodeId | undefined;
}

/**
 * Heals the last faults in force in two steps: first for a bare majority, while the rest stays down or cut off, and then
 * for all. After each step it waits, with hardly any load, until the {@link HealedMajorityChecker} has its verdict. Changes of
 * members stay as they are during the first step.
 */
export class MajorityFirstHealer {
  /** The rounds that must begin first. A wait before them would pull their faults apart, or leave them no time. */
  private readonly awaited = new Map<PlannedNemesis, number>();
  private healing: Promise<void> | undefined;
  /** Whether the members have changed since all nodes last had the same commit index. */
  private hasChangedMembers = false;

  constructor(private readonly context: MajorityContext) {}

  /** Whether a new round would disturb the wait. */
  get isBusy(): boolean {
    return this.healing !== undefined;
  }

  /**
   * Call when these nemeses begin to play. Awaits the first round of each, and all rounds of an episode. It does not await
   * those that may never begin, or only after the others have ended.
   */
  expect(nemeses: readonly PlannedNemesis[]): void {
    this.awaited.clear();
    for (const planned of nemeses.filter(({ cue, at, after }) => !cue && !at && after !== 'rounds'))
      this.awaited.set(planned, planned.episode ? (planned.rounds ?? 1) : 1);
    // An episode with the option `load` is healed at once, because it may lack the read and the update that the judge waits for.
    for (const planned of nemeses.filter(({ load }) => load)) this.awaited.set(planned, Number.POSITIVE_INFINITY);
  }

  beginRound(planned: PlannedNemesis): void {
    const left = (this.awaited.get(planned) ?? 0) - 1;
    if (left > 0) this.awaited.set(planned, left);
    else this.awaited.delete(planned);
    this.hasChangedMembers ||= planned.kinds.includes('remove-member');
  }

  /** Heals the faults of a round. */
  async healAll(own: readonly ActiveFault[]): Promise<void> {
    const { injector, judge, load } = this.context;
    while (this.healing && own.every(isChange)) await this.healing;
    const isLast = injector.faults.every((each) => own.includes(each) || isChange(each));
    const isDue = isLast && this.awaited.size === 0 && !this.healing && !injector.isChangingMembers && !judge.isOver;
    if (!isDue) return injector.healAll(own);
    this.healing = load().pausedFor(() => this.healInSteps(own));
    try {
      await this.healing;
    } finally {
      this.healing = undefined;
    }
  }

  private async healInSteps(own: readonly ActiveFault[]): Promise<void> {
    const { injector, cluster } = this.context;
    const minority = this.chooseMinority(own);
    const kept = own.filter(({ fault }) => isStop(fault) && nodesOf(fault).every((node) => minority.includes(node)));
    const isDown = minority.every((node) => kept.some(({ fault }) => nodesOf(fault).includes(node)));
    const cut = isDown ? [] : [await injector.inject(NAME, cutOff(minority, cluster.nodes))];
    const { injections } = injector;
    await injector.healAll(own.filter((each) => !kept.includes(each) && !isChange(each)));
    await this.untilJudged(injections);
    if (!this.context.hasEvidence()) await this.gatherEvidence();
    await injector.healAll([...own, ...cut]);
    await this.untilJudged(injections);
    if (injector.faults.length === 0 && injector.injections === injections) this.hasChangedMembers = false;
  }

  /**
   * Chooses as many nodes as the cluster can spare. Half of the time these are the nodes that the faults have hit.
   * Otherwise the majority needs those nodes, although they lag or have just restarted.
   */
  private chooseMinority(own: readonly ActiveFault[]): NodeId[] {
    const { injector, cluster, random, leader } = this.context;
    const changes = injector.faults.filter(isChange).map(({ fault }) => fault);
    const hit = own.filter((each) => !isChange(each)).flatMap(({ fault }) => nodesMostHitBy(fault));
    const [staysOut, keepsLeader] = [random.chance(0.5), random.chance(0.5)];
    // A majority that needs a faulty node need not serve.
    const { faulty = [] } = injector.faulty.known;
    const rank = (node: NodeId) =>
      faulty.includes(node)
        ? -1
        : (hit.includes(node) === staysOut ? 0 : 2) + (keepsLeader && node === leader() ? 1 : 0);
    const minority = nodesRemovedBy(changes);
    // A learner that is cut off may send its clients to a dead leader for ever.
    const learners = changes.flatMap((fault) => (stageOf(fault) === 'learner' ? nodesOf(fault) : []));
    for (const node of random.shuffle(cluster.nodes).sort((left, right) => rank(left) - rank(right))) {
      // Only the leader may know that a change is committed. Some correct protocols cannot go on without it then.
      if (minority.includes(node) || (this.hasChangedMembers && node === leader())) continue;
      if (quorumUnder([...changes, { kind: 'kill', nodes: [...minority, node] }], cluster) && !learners.includes(node))
        minority.push(node);
    }
    return minority;
  }

  /** With its load paused, a short run would acknowledge too few operations under faults. */
  private async gatherEvidence(): Promise<void> {
    const { clock, load } = this.context;
    for (let added = 0; added < EVIDENCE_OPERATIONS; added++) {
      load().addOperation();
      await sleep(clock, POLL_US);
    }
  }

  /** @param injections their number so far. Another one ends the wait. */
  private async untilJudged(injections: number): Promise<void> {
    const { clock, injector, judge, load, signal } = this.context;
    const fromUs = clock.nowUs();
    let askedUs: Micros = Number.NEGATIVE_INFINITY;
    while (injector.injections === injections && !signal.aborted) {
      const nowUs = clock.nowUs();
      const awaited = judge.awaits(nowUs);
      if (awaited === undefined) return;
      const growingUs = Math.min(PROBES.mostUs, Math.max(PROBES.leastUs, PROBES.share * (nowUs - fromUs)));
      // A request that is lost occupies its client until the timeout, so keep some clients free.
      const gapUs = Math.max(growingUs, load().outstanding > 1 ? load().sustainedGapUs : 0);
      if (nowUs - askedUs >= (awaited === 'service' ? gapUs : NUDGE_US) && !load().isThrottled) {
        askedUs = nowUs;
        load().addOperation();
      }
      await sleep(clock, POLL_US);
    }
  }
}

function isChange({ fault }: ActiveFault): boolean {
  return fault.kind === 'remove-member';
}

function isStop(fault: Fault): boolean {
  return hasTrait(fault.kind, 'stops') && !stallsThread(fault);
}

function cutOff(minority: readonly NodeId[], nodes: readonly NodeId[]): Fault {
  const majority = nodes.filter((node) => !minority.includes(node));
  return { kind: 'cut', links: linksBetween(minority, majority) };
}

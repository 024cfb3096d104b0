import type { Answer } from '../../../core/contracts/system.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import { sleep } from '../../../core/ports/clock.js';
import { updateForNode } from '../../load/targeted-operation.js';
import type { AuditReads, ReadsContext } from './audit-reads.js';
import type { TargetedWrites } from './targeted-writes.js';

interface SuccessorsContext extends ReadsContext {
  readonly renewKeys: () => void;
  readonly signal: AbortSignal;
}

/** The nodes that no fault hits, and the one of them that leads now. */
export interface SurvivingLeader {
  readonly candidates: () => readonly NodeId[];
  readonly leader: () => NodeId | undefined;
  /** When to give up. */
  readonly untilUs: Micros;
}

type Step = 'update' | 'reads' | 'burst';

/** What a leader may do before it loses its office. An entry is repeated to make it more likely. */
const TERMS: readonly (readonly Step[])[] = [
  // Its first entries are still under way.
  [],
  [],
  // It may have committed entries of earlier terms, and none of its own.
  ['reads'],
  ['update', 'reads'],
  ['update', 'reads'],
  // Its followers have not heard of the last commit.
  ['update', 'reads', 'update'],
  ['update', 'reads', 'update'],
  ['update', 'reads', 'update'],
  // The nodes that are away may come to need a snapshot.
  ['update', 'reads', 'burst'],
];

/** How many updates the leader gets once it is cut off. The most outnumber the entries of its successor. */
const TAILS = [0, 2, 2, 5, 9] as const;

/** A burst has so many waves of concurrent updates, each on fresh keys. */
const BURST = { waves: [4, 7, 12], updates: 6 } as const;

/**
 * The requests during an election: their gap as a share of the wait so far, how many may be outstanding, and the share of
 * the elections in which they are updates. Those reach each of two leaders of one term.
 */
const PROBES = { share: 0.1, leastUs: usFromMs(30), most: 5, ofUpdates: 0.3 } as const;

const POLL_US = usFromMs(10);

/**
 * Gives each of several leaders in a row its operations. These make the logs differ, and show what a log lacks: most servers
 * answer only at the leader, so a node's damage stays hidden until it leads.
 */
export class SuccessiveLeaderLoad {
  constructor(
    private readonly context: SuccessorsContext,
    private readonly reads: AuditReads,
    private readonly writes: TargetedWrites,
  ) {}

  /** Resolves with the next leader, right after its last answer. Undefined if none has come. */
  async next(election: SurvivingLeader): Promise<NodeId | undefined> {
    const { random, load } = this.context;
    let leader: NodeId | undefined;
    // A steady load would make all logs grow alike.
    await load().pausedFor(async () => {
      const steps = random.pick(TERMS);
      do leader = await this.untilElected(election);
      while (leader !== undefined && !(await this.serves(leader, steps, election)));
    });
    this.writes.expectTail(random.pick(TAILS));
    return leader;
  }

  /** Keeps asking the candidates, so that a request meets a leader in its first moment. */
  private async untilElected({ candidates, leader, untilUs }: SurvivingLeader): Promise<NodeId | undefined> {
    const { cluster, random, signal } = this.context;
    const { clock } = cluster;
    const fromUs = clock.nowUs();
    const updates = random.chance(PROBES.ofUpdates);
    let [dueUs, made, outstanding] = [fromUs + PROBES.leastUs, 0, 0];
    for (;;) {
      await sleep(clock, POLL_US);
      const nowUs = clock.nowUs();
      if (signal.aborted || nowUs >= untilUs) return undefined;
      const [elected, nodes] = [leader(), candidates()];
      if (elected !== undefined) return elected;
      const node = nodes[made % nodes.length];
      if (node === undefined || nowUs < dueUs || outstanding >= PROBES.most) continue;
      dueUs = nowUs + Math.max(PROBES.leastUs, PROBES.share * (nowUs - fromUs));
      made++;
      outstanding++;
      void (updates ? this.update(node) : this.reads.askLatest(node)).then(() => outstanding--);
    }
  }

  /** Returns false if the node has lost its office meanwhile. */
  private async serves(node: NodeId, steps: readonly Step[], election: SurvivingLeader): Promise<boolean> {
    for (const step of steps) {
      const asked =
        step === 'reads' ? this.reads.askUnseen(node) : step === 'burst' ? this.burst(node) : this.update(node);
      if (!(await this.whileLeading(node, asked, election))) return false;
    }
    return true;
  }

  /** A deposed leader may leave a request unanswered for many elections. */
  private whileLeading(node: NodeId, asked: Promise<unknown>, { leader }: SurvivingLeader): Promise<boolean> {
    const { clock } = this.context.cluster;
    return new Promise((resolve) => {
      const poll = (): void => {
        if (leader() === node) timer = clock.setTimer(POLL_US, poll);
        else resolve(false);
      };
      let timer = clock.setTimer(POLL_US, poll);
      void asked.then(() => {
        clock.clearTimer(timer);
        resolve(true);
      });
    });
  }

  private async burst(node: NodeId): Promise<void> {
    const { random, renewKeys } = this.context;
    for (let left = random.pick(BURST.waves); left > 0; left--) {
      renewKeys();
      const answers = await Promise.all(Array.from({ length: BURST.updates }, () => this.update(node)));
      if (answers.some((answer) => answer === undefined || answer.type === 'info')) return;
    }
  }

  private update(node: NodeId): Promise<Answer | undefined> {
    return this.reads.ask(updateForNode(node, {}));
  }
}

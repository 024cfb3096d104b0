import { quorumsOf } from '../../../../spec/pbft/quorums.js';
import { type Witness, Witnesses } from '../../witnesses.js';
import type { PbftFindings } from './rules.js';

interface Checkpoint extends Witness {
  readonly digest: string;
  /** The honest replicas that took it with this digest, or started with it. */
  readonly holders: Set<number>;
}

/** A step that is allowed only if a checkpoint is stable. `did` is followed by its sequence number. */
interface Reliance extends Witness {
  readonly rule: 'InstallStable' | 'StableCheckpointCert';
  readonly digest: string | undefined;
  readonly did: string;
}

/**
 * Compares the checkpoints of honest replicas. The specification must believe the signatures inside a proof, because a
 * trace does not show them. Here, their signers must have had the checkpoint.
 */
export class CheckpointChecker {
  private readonly checkpoints = new Witnesses<Checkpoint>();
  /** If events are not in order, the holders and the traitors are known only at the end. */
  private readonly pending: (readonly [Reliance, Checkpoint])[] = [];

  constructor(
    private readonly safety: PbftFindings,
    private readonly inOrder: boolean,
  ) {}

  /** Checks CheckpointDigest. */
  holds(self: number, sequence: number, digest: string, how?: 'installed'): void {
    const { safety } = this;
    const own = { index: sequence, self, timeUs: safety.nowUs, digest, holders: new Set(how ? [] : [self]) };
    const first = this.checkpoints.earlier(own);
    if (first === undefined) return;
    // Only a reliance has named this checkpoint so far.
    if (first.digest === '') Object.assign(first, own);
    else if (first.digest === digest) for (const holder of own.holders) first.holders.add(holder);
    else {
      safety.report({
        rule: 'CheckpointDigest',
        title: `${safety.ids[self]} has a different digest for checkpoint ${sequence} than ${safety.ids[first.self]}`,
        nodes: [first.self, self],
        story: [first, own].map((each) => safety.told(each, `had checkpoint ${sequence} with digest ${each.digest}`)),
      });
    }
  }

  relies(self: number, sequence: number, digest: string | undefined, did: string, rule: Reliance['rule']): void {
    const reliance = { index: sequence, self, timeUs: this.safety.nowUs, digest, did, rule };
    this.checkpoints.earlier({ ...reliance, digest: '', holders: new Set() });
    const checkpoint = this.checkpoints.at(sequence);
    if (sequence === 0 || checkpoint === undefined || this.isStable(reliance, checkpoint)) return;
    if (this.inOrder) this.refute(reliance, checkpoint);
    else this.pending.push([reliance, checkpoint]);
  }

  finish(): void {
    for (const [reliance, checkpoint] of this.pending) {
      // A replica may have taken the checkpoint in events that are missing from its trace.
      const isUnseen = this.safety.engine.nodes.some(
        ({ self, isTraitor }) =>
          !isTraitor && !checkpoint.holders.has(self) && this.safety.mayLackEvents(self, reliance.timeUs),
      );
      if (!isUnseen && !this.isStable(reliance, checkpoint)) this.refute(reliance, checkpoint);
    }
  }

  private holdersOf({ digest }: Reliance, checkpoint: Checkpoint): number[] {
    return (digest ?? checkpoint.digest) === checkpoint.digest ? [...checkpoint.holders] : [];
  }

  /** How many honest replicas a quorum has at least. */
  private get needed(): number {
    const { nodes } = this.safety.engine;
    return quorumsOf(nodes.length).quorum - nodes.filter(({ isTraitor }) => isTraitor).length;
  }

  private isStable(reliance: Reliance, checkpoint: Checkpoint): boolean {
    return this.holdersOf(reliance, checkpoint).length >= this.needed;
  }

  private refute(reliance: Reliance, checkpoint: Checkpoint): void {
    const { safety } = this;
    const { rule, self, index, digest, did, timeUs } = reliance;
    const holders = this.holdersOf(reliance, checkpoint).map((holder) => safety.ids[holder]);
    safety.report({
      rule,
      title: `${safety.ids[self]} ${did} ${index}, which is not stable`,
      nodes: [self],
      timeUs,
      story: [
        safety.told(reliance, `${did} ${index}${digest === undefined ? '' : ` with digest ${digest}`}`),
        `Honest replicas that had that checkpoint: ${holders.join(', ') || 'none'}. A quorum includes at least ${this.needed} of them.`,
      ],
    });
  }
}

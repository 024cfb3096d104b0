import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { Replica } from './replica.js';
import type { Replicas } from './replicas.js';

/** An honest replica that had the checkpoint. */
interface Holder {
  readonly replica: Replica;
  readonly digest: string;
  readonly timeUs: Micros;
  /** Whether it reached this state by executing requests, not by installing the state of another replica. */
  took: boolean;
}

/** A replica's action that is allowed only if the checkpoint is stable, such as installing its state. */
interface Reliance {
  readonly replica: Replica;
  readonly digest: string | undefined;
  readonly timeUs: Micros;
  /**
   * The action, as a clause without a subject: "installed the state of checkpoint", "entered view 3 with checkpoint".
   */
  readonly did: string;
}

/** The replica `told` counted a CHECKPOINT from the replica `by`. */
interface CountedVote {
  readonly by: Replica;
  readonly digest: string;
  readonly told: Replica;
  readonly timeUs: Micros;
}

/** Facts about the checkpoint at one sequence number. */
export class CheckpointFacts {
  /** One entry for each honest replica that had this checkpoint, with the first digest that it recorded. */
  private readonly holders: Holder[] = [];
  private readonly reliances: Reliance[] = [];
  private readonly counted: CountedVote[] = [];

  constructor(private readonly sequence: number) {}

  /**
   * Records that `replica` has the checkpoint, because it took it, installed it, or recovered it from disk. Reports a
   * violation if an honest replica had another digest for it.
   */
  holds(cluster: Replicas, replica: Replica, digest: string, took = false): void {
    const { sequence, holders } = this;
    const other = holders.find((holder) => holder.digest !== digest);
    if (other !== undefined) {
      cluster.report(
        'CheckpointDigest',
        `${replica.id} has a different digest for checkpoint ${sequence} than ${other.replica.id}`,
        [other.replica, replica],
        [
          `${showTime(other.timeUs)}: ${other.replica.id} had checkpoint ${sequence} with digest ${other.digest}.`,
          `${showTime(cluster.nowUs)}: ${replica.id} had the same checkpoint with digest ${digest}.`,
        ],
      );
    }
    const known = holders.find((holder) => holder.replica === replica);
    if (known === undefined) holders.push({ replica, digest, timeUs: cluster.nowUs, took });
    else if (took) known.took = true;
  }

  /** Checks that a replica whose CHECKPOINT was counted had the checkpoint. */
  counts(cluster: Replicas, vote: CountedVote): void {
    if (vote.by.turned || this.has(vote)) return;
    if (cluster.inOrder) this.failVote(cluster, vote);
    else this.counted.push(vote);
  }

  /** Checks that the checkpoint was stable: a quorum took it. Known traitors count toward that quorum. */
  relies(cluster: Replicas, reliance: Reliance): void {
    if (this.isSupported(cluster, reliance.digest)) return;
    if (cluster.inOrder) this.failReliance(cluster, reliance);
    else this.reliances.push(reliance);
  }

  /** Decides the pending checks. Must be called before the facts are forgotten, and at the end of the trace. */
  settle(cluster: Replicas): void {
    for (const vote of this.counted) if (!this.has(vote)) this.failVote(cluster, vote);
    for (const reliance of this.reliances) {
      if (this.isSupported(cluster, reliance.digest)) continue;
      // Report no violation if a replica may have taken the checkpoint in events that are missing from its trace.
      const unseen = cluster.all.filter((replica) => {
        const took = this.holders.some((holder) => holder.replica === replica && holder.took);
        return !took && !replica.turned && replica.mayHaveDoneUnseen(reliance.timeUs);
      });
      if (unseen.length === 0) this.failReliance(cluster, reliance);
      else cluster.findings.unobserved++;
    }
  }

  private has({ by, digest }: CountedVote): boolean {
    return this.holders.some((holder) => holder.replica === by && holder.digest === digest);
  }

  private isSupported({ quorums, traitors }: Replicas, digest: string | undefined): boolean {
    if (this.sequence === 0) return true;
    return this.takers(digest).length >= quorums.quorum - traitors;
  }

  private takers(digest: string | undefined): Holder[] {
    return this.holders.filter((holder) => holder.took && (digest === undefined || holder.digest === digest));
  }

  private failVote(cluster: Replicas, { by, digest, told, timeUs }: CountedVote): void {
    const { sequence } = this;
    const other = this.holders.find((holder) => holder.replica === by)?.digest;
    cluster.suspect(
      'StableCheckpointCert',
      by,
      `${told.id} counts a vote from ${by.id} for checkpoint ${sequence}, but ${by.id} ${other === undefined ? 'never had that checkpoint' : 'had that checkpoint with another digest'}`,
      [told, by],
      [
        `${showTime(timeUs)}: checkpoint ${sequence} with digest ${digest} became stable at ${told.id}, which counted a CHECKPOINT from ${by.id}.`,
        `${by.id} is honest and ${other === undefined ? 'never had that checkpoint' : `had that checkpoint with digest ${other}`}.`,
      ],
      timeUs,
    );
  }

  private failReliance(cluster: Replicas, { replica, digest, timeUs, did }: Reliance): void {
    const { sequence } = this;
    const who = this.takers(digest);
    cluster.report(
      'InstallStable',
      `${replica.id} ${did} ${sequence}, which is not stable`,
      [replica],
      [
        `${showTime(timeUs)}: ${replica.id} ${did} ${sequence}${digest === undefined ? '' : ` with digest ${digest}`}.`,
        `Honest replicas that took that checkpoint: ${who.map((holder) => holder.replica.id).join(', ') || 'none'}. A quorum of ${cluster.quorums.quorum} includes at least ${cluster.quorums.quorum - cluster.traitors} honest replicas, because ${cluster.traitors === 1 ? 'there is 1 traitor' : `there are ${cluster.traitors} traitors`}.`,
      ],
      timeUs,
    );
  }
}

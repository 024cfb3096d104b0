import { type LeaderStamp, NO_ROUND } from '../../../consensus/raft/messages.js';
import type { Micros } from '../../../kernel/units.js';

/** Conditions for serving one read. */
interface WaitingRead {
  readonly round: number;
  readonly readIndex: number;
}

/** Reads that are not in the log and wait at a leader, and the answers that confirm its leadership (thesis §6.4). */
export class WaitingReads {
  /** Waiting reads by their numbers. */
  readonly waiting = new Map<number, WaitingRead>();
  /** First index of the leader's term: that of its no-op. */
  firstIndex = 0;
  /** Latest round of which the leader sent a message. */
  sentRound = NO_ROUND;
  /** Latest round that each peer answered, by place in the cluster. */
  private readonly answered: number[];
  /** By the leader's own clock: when it sent its latest message, and the latest one that each peer answered. */
  private sentUs: Micros = Number.NEGATIVE_INFINITY;
  private readonly answeredUs: Micros[];

  constructor(clusterSize: number) {
    this.answered = new Array<number>(clusterSize).fill(NO_ROUND);
    this.answeredUs = new Array<Micros>(clusterSize).fill(Number.NEGATIVE_INFINITY);
  }

  /** Called when a leadership begins. */
  begin(firstIndex: number): void {
    this.waiting.clear();
    this.firstIndex = firstIndex;
    this.sentRound = NO_ROUND;
    this.answered.fill(NO_ROUND);
    this.sentUs = Number.NEGATIVE_INFINITY;
    this.answeredUs.fill(Number.NEGATIVE_INFINITY);
  }

  /** Called when a follower is added: nothing that it answered before counts. */
  forget(place: number): void {
    this.answered[place] = NO_ROUND;
  }

  noteSent({ round, sentAtUs }: LeaderStamp): void {
    this.sentUs = sentAtUs;
    if (round > this.sentRound) this.sentRound = round;
  }

  /** Called for every answer of the leader's term; rejections count too. */
  noteAnswered(place: number, { round, sentAtUs }: LeaderStamp): void {
    if (sentAtUs > (this.answeredUs[place] as Micros)) this.answeredUs[place] = sentAtUs;
    if (round > (this.answered[place] as number)) this.answered[place] = round;
  }

  /** Whether the leader's own messages show that all which this node has answered were sent `us` ago or earlier. */
  isSilentFor(place: number, us: Micros): boolean {
    return this.sentUs - (this.answeredUs[place] as Micros) >= us;
  }

  /** Whether the node at this place answered a message of `round` or a later one. */
  hasAnswered(place: number, round: number): boolean {
    return (this.answered[place] ?? NO_ROUND) >= round;
  }
}

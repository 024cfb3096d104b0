import { Random } from '../../../../core/kernel/random.js';
import { describeEtcdOperation } from '../../../models/describe-etcd.js';
import { Contradiction, describeWitness, type EtcdOperation } from './contradiction.js';
import {
  type EquivalentRequests,
  type GapCandidate,
  type HistoryKnowledge,
  type RevisionGap,
  unfilledGapContradiction,
} from './gaps.js';
import { GapLookahead } from './lookahead.js';
import { GapRequestMatching } from './matching.js';
import type { NarrowedGaps } from './narrow-gaps.js';
import { type ReplayCheckpoint, RevisionReplay } from './replay.js';

/**
 * Number of dead ends after which the search undoes its latest choices and retries them in a randomized order. The
 * limit grows with each restart.
 */
const FIRST_PATIENCE = 30;
const PATIENCE_GROWTH = 1.05;

/** The search at one gap. */
interface Frame {
  readonly gap: RevisionGap;
  readonly mark: ReplayCheckpoint;
  /** Fillers that are left to try, the best last. */
  readonly untried: GapCandidate[];
  /** The conflict set: the earlier gaps whose choices caused fillers of this gap to fail. */
  readonly culprits: Set<RevisionGap>;
  taken?: EquivalentRequests | undefined;
}

/**
 * Chooses a filler for each gap so that the replay reproduces every answer. It is a depth-first search with
 * conflict-directed backjumping (Prosser 1993): from a dead end it jumps back to the latest gap that can have caused
 * it, so it does not retry the choices for other keys and earlier outages.
 */
export class GapSearch {
  /** Number of fillers that were tried. */
  tried = 0;
  private readonly replay: RevisionReplay;
  private readonly matching = new GapRequestMatching();
  private readonly frames: Frame[] = [];
  private readonly lookahead: GapLookahead;
  /** For each lease, the gaps that may end it: by a revoke, or by a put that finds it gone. */
  private readonly revokes = new Map<string, RevisionGap[]>();
  private furthest: { readonly revision: number; readonly why: () => Contradiction } | undefined;
  private restarts = 0;
  private readonly random = new Random(1);

  constructor(
    private readonly gaps: readonly RevisionGap[],
    private readonly narrowed: NarrowedGaps,
    private readonly known: HistoryKnowledge,
  ) {
    this.replay = new RevisionReplay(known);
    this.lookahead = new GapLookahead(gaps, narrowed, this.replay.state, known);
    for (const gap of gaps) {
      for (const [write] of gap.fillers.map(({ writes }) => writes)) {
        if (write?.lease && !this.revokes.get(write.lease)?.push(gap)) this.revokes.set(write.lease, [gap]);
      }
    }
  }

  /**
   * @returns a linearization, without compactions and defragmentations
   * @throws Contradiction if there is none
   */
  run(): readonly EtcdOperation[] {
    const { gaps, frames, known } = this;
    for (const gap of gaps) {
      known.pulse();
      if (this.matching.reserve(gap)) throw unfilledGapContradiction(gap, known);
    }
    const wrong = this.replay.advance();
    if (wrong) throw this.wrongAnswer(wrong.operation, wrong.revision);
    let deadEnds = 0;
    let deepest = 0;
    let shallowest = Number.POSITIVE_INFINITY;
    while (frames.length < gaps.length) {
      frames.push(this.frameOf(gaps[frames.length] as RevisionGap));
      while (!this.fill(frames.at(-1) as Frame)) {
        this.backjump();
        shallowest = Math.min(shallowest, frames.length - 1);
        if (++deadEnds < FIRST_PATIENCE * PATIENCE_GROWTH ** this.restarts) continue;
        deadEnds = 0;
        this.restarts++;
        this.unwindTo(Math.max(0, shallowest - Math.floor(this.random.float() * this.restarts)));
        shallowest = Number.POSITIVE_INFINITY;
        break;
      }
      if (frames.length <= deepest) continue;
      deepest = frames.length;
      if (this.isSettled(frames.length)) [deadEnds, this.restarts, shallowest] = [0, 0, Number.POSITIVE_INFINITY];
    }
    return this.replay.executed;
  }

  /** Whether an acknowledged write lies between this gap and the one before it. */
  private isSettled(index: number): boolean {
    return this.gaps[index]?.revision !== (this.gaps[index - 1] as RevisionGap).revision + 1;
  }

  /** Backjumps from the current gap to the latest of its culprits, undoing the gaps in between. */
  private backjump(): void {
    const { gap, culprits } = this.frames.at(-1) as Frame;
    this.note(gap.revision - 0.5, () => unfilledGapContradiction(gap, this.known));
    let last = -1;
    for (const { index } of culprits) if (index < gap.index) last = Math.max(last, index);
    if (last < 0) throw this.furthest?.why();
    this.unwindTo(last + 1);
    const frame = this.frames[last] as Frame;
    for (const culprit of culprits) if (culprit.index < last) frame.culprits.add(culprit);
  }

  private unwindTo(length: number): void {
    while (this.frames.length > length) this.undo(this.frames.pop() as Frame);
  }

  private undo(frame: Frame): void {
    frame.taken?.used.pop();
    frame.taken = undefined;
    this.replay.backTo(frame.mark);
  }

  /** Tries the gap's remaining fillers until one lets the replay reach the next gap. Returns false if none does. */
  private fill(frame: Frame): boolean {
    const { gap, untried, culprits } = frame;
    for (let filler = untried.pop(); filler !== undefined; filler = untried.pop()) {
      this.undo(frame);
      this.known.pulse();
      this.tried++;
      const { pool } = filler;
      const request = pool.members[pool.used.length] as EtcdOperation;
      if (!this.replay.fill(request, filler)) {
        this.blameOperation(request, gap.revision - 1, culprits);
        continue;
      }
      const exhausted = this.matching.take(gap, pool);
      if (exhausted) {
        for (const { used } of exhausted) blame(used, culprits);
        continue;
      }
      frame.taken = pool;
      const wrong = this.replay.advance(request);
      if (wrong === undefined) return true;
      this.note(wrong.revision, () => this.wrongAnswer(wrong.operation, wrong.revision));
      this.blameOperation(wrong.operation, wrong.revision, culprits);
    }
    return false;
  }

  private frameOf(gap: RevisionGap): Frame {
    const noise = () => (this.restarts === 0 ? 0 : this.random.float() * (1 + (this.restarts % 4)));
    const { fillers, obstacles, exhausted } = this.lookahead.choices(gap, noise);
    const culprits = new Set<RevisionGap>();
    for (const timeline of obstacles) {
      blame(timeline.influences(gap.revision - 1, this.known.leases.isLeased(timeline.key)), culprits);
    }
    for (const { used } of exhausted) blame(used, culprits);
    return { gap, mark: this.replay.mark(), untried: fillers, culprits };
  }

  /** Adds to `culprits` the gaps up to `revision` that can influence the operation's result. */
  private blameOperation(operation: EtcdOperation, revision: number, culprits: Set<RevisionGap>): void {
    const { timelines } = this.narrowed;
    for (const key of this.replay.keysRead(operation, timelines.keys())) {
      blame(timelines.get(key)?.influences(revision, true) ?? [], culprits);
    }
    const { input } = operation;
    for (const step of input.f === 'txn' ? [...input.then, ...input.otherwise] : []) {
      if (step.kind === 'put')
        blame(this.revokes.get(step.lease)?.filter((gap) => gap.revision <= revision) ?? [], culprits);
    }
    // Also blame the gap at the operation's own revision, if there is one. The answer may be wrong only because another
    // request was chosen to fill that gap.
    const own = this.frames.findLast(({ gap }) => gap.revision <= revision)?.gap;
    if (own?.revision === operation.output?.revision && own !== undefined) blame([own], culprits);
  }

  private note(revision: number, why: () => Contradiction): void {
    if (revision > (this.furthest?.revision ?? 0)) this.furthest = { revision, why };
  }

  private wrongAnswer(operation: EtcdOperation, revision: number): Contradiction {
    const { facts, leases } = this.known;
    const { input, output } = operation;
    const changes = this.replay
      .keysRead(operation, facts.keys.keys())
      .flatMap((key) => facts.lastChange(key, revision) ?? [])
      .sort((left, right) => right.revision - left.revision);
    const ofLeases = (input.f === 'txn' ? input.then : []).flatMap((step) =>
      step.kind === 'put' ? leases.of(step.lease).revokes.slice(0, 1) : [],
    );
    return new Contradiction(
      `at revision ${revision}, the store cannot have given ${describeWitness(operation)} the answer ${describeEtcdOperation(input, output)}`,
      [...changes.slice(0, 3).map(({ by }) => by), ...ofLeases, operation],
    );
  }
}

/** Adds the gaps that have more than one filler to `culprits`. The others offer no alternative to try. */
function blame(gaps: readonly RevisionGap[], culprits: Set<RevisionGap>): void {
  for (const gap of gaps) if (gap.fillers.length > 1) culprits.add(gap);
}

import type { ExploreProgress } from '../../../spec/search/explore.js';
import { Explorer, type ViolatingStep } from '../../../spec/search/explorer.js';
import { type ActionCoverage, type Findings, verdictOfSearch } from '../../../spec/search/findings.js';
import { VisitedStates } from '../../../spec/search/visited-states.js';
import { type BoundedModelId, specificationOf } from './model.js';
import type { LimitedResult, SearchLimits } from './run-with-limits.js';
import { WorkerHandle } from './worker-handle.js';
import { COUNTER_SLOTS } from './worker-messages.js';

export interface CheckSpecificationOptions extends SearchLimits {
  readonly model: BoundedModelId;
  /** Whether states that differ only in the names of nodes count as one. */
  readonly symmetry: boolean;
  /** Approximate number of distinct states at which the exploration ends. */
  readonly maxStates?: number;
  /** Number of threads. With 1, `checkSpecification` does the work on the calling thread. */
  readonly workers: number;
  readonly onProgress: (progress: ExploreProgress) => void;
}

const FIRST_CAPACITY = 1 << 16;
/**
 * The set of visited states can be resized only while the workers pause. Until the next pause, it may exceed its
 * nominal capacity by this factor.
 */
const OVERFULL = 1.5;
/**
 * Workers are balanced only if they average at least this many open states. With fewer, moving states costs more than
 * it saves.
 */
const MIN_OPEN_TO_BALANCE = 200;
/** A busy worker with more open states than this is interrupted, to share them with an idle worker. */
const MIN_OPEN_TO_INTERRUPT = 4000;
/** The smallest difference in open states between two workers that is worth balancing, as a fraction of the average. */
const MIN_IMBALANCE = 0.1;
const TICK_MS = 100;

/**
 * Explores all states breadth first, with several threads, and counts the same states as `explore`. The workers share
 * the fingerprints of visited states. The first worker that adds a fingerprint owns the state, and expands it in the
 * next level. All workers wait for each other at the end of a level. Between levels, and when a worker is idle, the
 * memory can grow and open states move from busy workers to idle ones.
 *
 * @throws AssayError `bad-argument` for bounds that are too wide
 */
export async function exploreInParallel(options: CheckSpecificationOptions): Promise<LimitedResult<Findings>> {
  const exploration = new ParallelExploration(options);
  try {
    return await exploration.run();
  } finally {
    await exploration.terminate();
  }
}

type Counter = 'open' | 'found' | 'distinct' | 'generated';

class ParallelExploration {
  private readonly workers: readonly WorkerHandle[];
  private readonly counters: Float64Array;
  private readonly stop = new Int32Array(new SharedArrayBuffer(4));
  private visited = VisitedStates.for(FIRST_CAPACITY, allocate);
  private depth = 1;
  private readonly start = performance.now();
  private endedBy: LimitedResult<Findings>['endedBy'];

  constructor(private readonly options: CheckSpecificationOptions) {
    const { model, symmetry, workers } = options;
    const counters = new SharedArrayBuffer(workers * COUNTER_SLOTS.count * Float64Array.BYTES_PER_ELEMENT);
    this.counters = new Float64Array(counters);
    const stop = this.stop.buffer as SharedArrayBuffer;
    this.workers = Array.from(
      { length: workers },
      (_, index) => new WorkerHandle({ model, symmetry, counters, index, stop }),
    );
  }

  async run(): Promise<LimitedResult<Findings>> {
    const ticks = setInterval(() => this.tick(), TICK_MS);
    try {
      await this.workers[0]?.request({ kind: 'begin', visited: this.memory });
      while (this.total('open') > 0 && this.violated === undefined && !this.limited()) {
        await this.balance();
        await this.work();
        if (this.total('open') === 0 && this.violated === undefined && this.total('found') > 0) await this.nextLevel();
      }
      return { result: this.result(), elapsedMs: performance.now() - this.start, endedBy: this.endedBy };
    } finally {
      clearInterval(ticks);
    }
  }

  async terminate(): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.terminate()));
  }

  /**
   * Lets the workers expand their open states. Returns when no open state is left, the set of visited states is full,
   * or an idle worker needs a share of the work.
   */
  private async work(): Promise<void> {
    const distinct = this.total('distinct');
    if (distinct >= this.visited.capacity) await this.grow();
    const room = Math.ceil((this.visited.capacity * OVERFULL - distinct) / this.workers.length);
    Atomics.store(this.stop, 0, 0);
    const working = new Set(this.workers.filter(({ latest }) => latest.open > 0));
    await Promise.all(
      [...working].map(async (worker) => {
        await worker.request({ kind: 'work', visited: this.memory, room });
        working.delete(worker);
        const most = Math.max(0, ...[...working].map((other) => this.readCounter(other, 'open')));
        if (most > MIN_OPEN_TO_INTERRUPT) Atomics.store(this.stop, 0, 1);
      }),
    );
  }

  private async grow(): Promise<void> {
    const from = this.memory;
    this.visited = VisitedStates.for(2 * this.visited.capacity, allocate);
    const to = this.memory;
    const parts = this.workers.length;
    await Promise.all(this.workers.map((worker, part) => worker.request({ kind: 'grow', from, to, part, parts })));
  }

  private async nextLevel(): Promise<void> {
    this.depth++;
    await Promise.all(this.workers.map((worker) => worker.request({ kind: 'next-level' })));
  }

  /** Moves open states from the workers with the most to those with the fewest. */
  private async balance(): Promise<void> {
    for (;;) {
      const byOpen = [...this.workers].sort((left, right) => left.latest.open - right.latest.open);
      const [least, most] = [byOpen[0], byOpen.at(-1)];
      const average = this.total('open') / this.workers.length;
      if (!least || !most || average < MIN_OPEN_TO_BALANCE) return;
      const difference = most.latest.open - least.latest.open;
      if (difference < MIN_IMBALANCE * average) return;
      const { given } = await most.request({ kind: 'give', count: Math.floor(difference / 2) });
      if (given) await least.request({ kind: 'receive', states: given });
    }
  }

  /** Reports progress and checks the limits, while the workers are busy. */
  private tick(): void {
    const { onProgress } = this.options;
    const sum = (counter: Counter) =>
      this.workers.reduce((total, worker) => total + this.readCounter(worker, counter), 0);
    const distinct = sum('distinct');
    onProgress({ depth: this.depth, distinct, generated: sum('generated'), open: sum('open') + sum('found') });
    if (this.limited(distinct)) Atomics.store(this.stop, 0, 1);
  }

  /** Reads a worker's counter. This works even while the worker is busy. */
  private readCounter(worker: WorkerHandle, counter: Counter): number {
    return this.counters[this.workers.indexOf(worker) * COUNTER_SLOTS.count + COUNTER_SLOTS[counter]] as number;
  }

  private limited(distinct = this.total('distinct')): boolean {
    const { signal, timeoutMs = Number.POSITIVE_INFINITY, maxStates = Number.POSITIVE_INFINITY } = this.options;
    if (signal.aborted) this.endedBy ??= 'signal';
    else if (performance.now() - this.start >= timeoutMs) this.endedBy ??= 'timeout';
    return this.endedBy !== undefined || distinct >= maxStates;
  }

  private result(): Findings {
    const { violated, depth } = this;
    const coverage = (this.workers[0]?.latest.coverage ?? []).map(({ name }, rule) => ({
      name,
      generated: this.covered(rule, 'generated'),
      distinct: this.covered(rule, 'distinct'),
    }));
    return {
      ...verdictOfSearch(Boolean(violated), this.total('open') + this.total('found') === 0, this.total('distinct')),
      distinct: this.total('distinct'),
      generated: this.total('generated'),
      depth: violated?.from ? depth + 1 : depth,
      coverage,
      ...(violated && { violation: this.explorer().counterexample(violated) }),
    };
  }

  /** Creates an explorer on this thread, to replay a counterexample. */
  private explorer() {
    return new Explorer(specificationOf(this.options.model), this.options, this.visited);
  }

  private get violated(): ViolatingStep | undefined {
    return this.workers.find(({ latest }) => latest.violated)?.latest.violated;
  }

  private get memory(): SharedArrayBuffer {
    return this.visited.memory as SharedArrayBuffer;
  }

  private total(counter: Counter): number {
    return this.workers.reduce((sum, { latest }) => sum + latest[counter], 0);
  }

  private covered(rule: number, counter: 'generated' | 'distinct'): number {
    const of = (coverage: readonly ActionCoverage[]) => coverage[rule]?.[counter] ?? 0;
    return this.workers.reduce((sum, { latest }) => sum + of(latest.coverage), 0);
  }
}

function allocate(bytes: number): SharedArrayBuffer {
  return new SharedArrayBuffer(bytes);
}

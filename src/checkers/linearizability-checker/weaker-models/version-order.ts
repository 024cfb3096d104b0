import { DEADLINE_CHECK_MASK, type DeadlineCheck } from '../budget/deadline.js';
import type { Guarantee } from './guarantees.js';
import { type Prerequisites, prerequisitesOf, type SessionHistory } from './sessions.js';
import type { Versions } from './versions.js';

export type Decision =
  | { readonly verdict: 'holds'; readonly order: readonly number[] }
  /** `operations` are the first contradiction found, before it is reduced. */
  | { readonly verdict: 'violated'; readonly operations: readonly number[]; readonly because?: string };

/**
 * Decides a guarantee for one key whose versions are known, in nearly linear time. In a valid order, all operations of
 * one version are adjacent. A *block* is a series of versions that are adjacent too, because each must come right after
 * the previous one (compare-and-sets, and appends that were read). Blocks can be in any order that the sessions allow,
 * but the block with the initial version is first. So the guarantee holds exactly if no session goes backwards inside a
 * block, and the blocks can be sorted topologically. A block can be emitted once all prerequisites of its operations
 * are emitted or lie in the block itself.
 *
 * Failed compare-and-sets are left out at first and then inserted where they fit. Returns `undefined` if they do not
 * fit.
 */
export function orderVersions(
  history: SessionHistory,
  versions: Versions,
  guarantee: Guarantee,
  pulse: DeadlineCheck,
): Decision | undefined {
  const blocks = new Blocks(history, versions, pulse);
  const demands = prerequisitesOf(history, guarantee, pulse);
  const back = goesBack(history, blocks, guarantee, pulse);
  if (back) return { verdict: 'violated', operations: withMakers(back, versions, blocks) };
  const emission = new Emission(history, blocks, demands, pulse);
  const circle = emission.run();
  if (circle) return { verdict: 'violated', operations: withMakers(circle, versions, blocks) };
  const order = placeFailedCas(history, versions, demands, blocks.operations(emission.order, pulse), pulse);
  return order && { verdict: 'holds', order };
}

class Blocks {
  readonly count: number;
  /** The block of each operation; −1 if it belongs to no version. */
  readonly of: Int32Array;
  /** The position of an operation in its block: a version's writer comes before its readers. */
  readonly position: Int32Array;
  readonly versions: number[][] = [];
  private readonly readers: number[][];

  constructor(
    history: SessionHistory,
    private readonly source: Versions,
    pulse: DeadlineCheck,
  ) {
    const blockOf = new Int32Array(source.count);
    const position = new Int32Array(source.count);
    for (let root = 0; root < source.count; root++) {
      if ((root & DEADLINE_CHECK_MASK) === 0) pulse();
      if ((source.previous[root] as number) >= 0) continue;
      const members: number[] = [];
      for (let version = root; version >= 0; version = source.next[version] as number) {
        blockOf[version] = this.versions.length;
        position[version] = members.push(version) - 1;
      }
      this.versions.push(members);
    }
    this.count = this.versions.length;
    this.of = new Int32Array(history.size).fill(-1);
    this.position = new Int32Array(history.size);
    this.readers = Array.from({ length: source.count }, () => []);
    for (let op = 0; op < history.size; op++) {
      if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
      const version = source.of[op] as number;
      if (version < 0) continue;
      this.of[op] = blockOf[version] as number;
      const makes = source.maker[version] === op;
      this.position[op] = 2 * (position[version] as number) + (makes ? 0 : 1);
      if (!makes) (this.readers[version] as number[]).push(op);
    }
  }

  /** The blocks in the order of their first calls. */
  inTime(pulse: DeadlineCheck): number[] {
    const known = new Uint8Array(this.count);
    const order: number[] = [];
    for (let op = 0; op < this.of.length; op++) {
      if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
      const block = this.of[op] as number;
      if (block < 0 || known[block] === 1) continue;
      known[block] = 1;
      order.push(block);
    }
    return order;
  }

  /** All operations of these blocks, in their order. */
  operations(order: readonly number[], pulse: DeadlineCheck): number[] {
    const operations: number[] = [];
    for (let index = 0; index < order.length; index++) {
      if ((index & DEADLINE_CHECK_MASK) === DEADLINE_CHECK_MASK) pulse();
      const block = order[index] as number;
      for (const version of this.versions[block] as readonly number[]) {
        const maker = this.source.maker[version] as number;
        if (maker >= 0) operations.push(maker);
        for (const seer of this.readers[version] as readonly number[]) operations.push(seer);
      }
    }
    return operations;
  }
}

/** Finds two operations of one process in one block that are in the wrong order. */
function goesBack(
  history: SessionHistory,
  blocks: Blocks,
  { before, after }: Guarantee,
  pulse: DeadlineCheck,
): [number, number] | undefined {
  /** For each process and block: the last awaited operation. */
  const latest = new Map<number, number>();
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const block = blocks.of[op] as number;
    if (block < 0) continue;
    const kind = history.kind[op] as number;
    const slot = (history.process[op] as number) * blocks.count + block;
    const earlier = latest.get(slot);
    const further = earlier !== undefined && (blocks.position[earlier] as number) > (blocks.position[op] as number);
    if (further && kind & after) return [earlier, op];
    if (kind & before && history.returned[op] === 1 && !further) latest.set(slot, op);
  }
  return undefined;
}

/** What a block waits for: the first `until` awaited operations of a process, except those in the block itself. */
interface BlockPrerequisite {
  readonly process: number;
  until: number;
  /** The operation that must wait. */
  waiter: number;
}

class Emission {
  readonly order: number[] = [];
  private readonly prerequisites: BlockPrerequisite[][];
  /**
   * For each process, a union-find array for skipping emitted operations. Entry n holds n until the process's n-th
   * awaited operation is emitted. From then on, it points to a smaller index.
   */
  private readonly open: Int32Array[];
  private readonly awaitedIndex: Int32Array;
  private readonly waiters: number[][];
  private readonly process: Int32Array;
  private readonly waitsFor: ({ readonly awaited: number; readonly asker: number } | undefined)[];

  constructor(
    history: SessionHistory,
    private readonly blocks: Blocks,
    private readonly source: Prerequisites,
    private readonly pulse: DeadlineCheck,
  ) {
    this.prerequisites = Array.from({ length: blocks.count }, () => []);
    this.waiters = Array.from({ length: blocks.count }, () => []);
    this.waitsFor = new Array(blocks.count).fill(undefined);
    this.awaitedIndex = new Int32Array(history.size).fill(-1);
    this.process = history.process;
    this.open = source.awaited.map((awaited) => {
      const open = new Int32Array(awaited.length + 1);
      awaited.forEach((op, index) => {
        if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
        // Treat an operation without a version as already emitted, so that no block waits for it.
        open[index + 1] = (blocks.of[op] as number) < 0 ? index : index + 1;
        this.awaitedIndex[op] = index;
      });
      return open;
    });
    const known = new Map<number, BlockPrerequisite>();
    for (let op = 0; op < history.size; op++) {
      if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
      const until = source.needs[op] as number;
      const block = blocks.of[op] as number;
      if (until === 0 || block < 0) continue;
      const process = history.process[op] as number;
      const slot = process * blocks.count + block;
      const demand = known.get(slot);
      if (demand === undefined) {
        const fresh: BlockPrerequisite = { process, until, waiter: op };
        known.set(slot, fresh);
        (this.prerequisites[block] as BlockPrerequisite[]).push(fresh);
      } else if (until > demand.until) {
        demand.until = until;
        demand.waiter = op;
      }
    }
  }

  /** Emits all blocks, the initial one first, or returns operations whose blocks wait for each other in a cycle. */
  run(): number[] | undefined {
    const first = this.missing(0);
    if (first) return [first.awaited, first.asker];
    this.emit(0);
    const ready: number[] = [];
    for (const block of this.blocks.inTime(this.pulse)) {
      if ((block & DEADLINE_CHECK_MASK) === 0) this.pulse();
      if (block === 0) continue;
      ready.push(block);
      while (ready.length > 0) {
        const candidate = ready.pop() as number;
        const missing = this.missing(candidate);
        this.waitsFor[candidate] = missing;
        if (missing) (this.waiters[this.blocks.of[missing.awaited] as number] as number[]).push(candidate);
        else {
          this.emit(candidate);
          for (const waiter of this.waiters[candidate] as number[]) ready.push(waiter);
        }
      }
    }
    return this.order.length === this.blocks.count ? undefined : this.circle();
  }

  private missing(block: number): { awaited: number; asker: number } | undefined {
    for (const demand of this.prerequisites[block] as BlockPrerequisite[]) {
      const awaited = this.source.awaited[demand.process] as readonly number[];
      // Check the last awaited operation first, because it is usually emitted last.
      let index = this.lastOpen(demand.process, demand.until);
      while (index >= 0 && this.blocks.of[awaited[index] as number] === block) {
        index = this.lastOpen(demand.process, index);
      }
      demand.until = index + 1;
      if (index >= 0) return { awaited: awaited[index] as number, asker: demand.waiter };
    }
    return undefined;
  }

  /** The last position before this one whose operation was not emitted yet; −1 if there is none. */
  private lastOpen(process: number, before: number): number {
    const open = this.open[process] as Int32Array;
    let position = before;
    while ((open[position] as number) !== position) {
      const further = open[position] as number;
      open[position] = open[further] as number;
      position = further;
    }
    return position - 1;
  }

  private emit(block: number): void {
    this.order.push(block);
    for (const op of this.blocks.operations([block], this.pulse)) {
      const index = this.awaitedIndex[op] as number;
      if (index >= 0) (this.open[this.process[op] as number] as Int32Array)[index + 1] = index;
    }
  }

  /** The shortest cycle of blocks that wait for each other. */
  private circle(): number[] {
    const { pulse } = this;
    const visited = new Int32Array(this.blocks.count);
    let shortest: number[] | undefined;
    for (let start = 1; start < this.blocks.count; start++) {
      if ((start & DEADLINE_CHECK_MASK) === 0) pulse();
      let block = start;
      while (visited[block] === 0 && this.waitsFor[block] !== undefined) {
        visited[block] = start;
        block = this.blocks.of[this.waitsFor[block]?.awaited as number] as number;
      }
      if (visited[block] !== start || this.waitsFor[block] === undefined) continue;
      const members: number[] = [];
      const end = block;
      do {
        const wait = this.waitsFor[block] as { awaited: number; asker: number };
        members.push(wait.awaited, wait.asker);
        block = this.blocks.of[wait.awaited] as number;
      } while (block !== end);
      if (shortest === undefined || members.length < shortest.length) shortest = members;
    }
    if (shortest === undefined) throw new Error('blocks wait, but not for one another');
    return shortest;
  }
}

/**
 * Extends a contradiction with the writers of the versions that its operations touch, and of the versions between those
 * in the same block.
 */
function withMakers(operations: readonly number[], versions: Versions, blocks: Blocks): number[] {
  const result = new Set(operations);
  const range = new Map<number, { from: number; to: number }>();
  for (const op of operations) {
    const block = blocks.of[op] as number;
    const position = (blocks.position[op] as number) >> 1;
    const known = range.get(block);
    range.set(block, {
      from: Math.min(position, known?.from ?? position),
      to: Math.max(position, known?.to ?? position),
    });
  }
  for (const [block, { from, to }] of range) {
    const members = blocks.versions[block] as readonly number[];
    for (let position = from; position <= to; position++) {
      const maker = versions.maker[members[position] as number] as number;
      if (maker >= 0) result.add(maker);
    }
  }
  return [...result];
}

/**
 * Inserts each failed compare-and-set at the first position where its prerequisites are met and the key does not hold
 * its expected value. Returns `undefined` if there is no such position, or if an operation that must follow the
 * compare-and-set comes earlier.
 */
function placeFailedCas(
  history: SessionHistory,
  versions: Versions,
  { awaited, needs }: Prerequisites,
  order: readonly number[],
  pulse: DeadlineCheck,
): readonly number[] | undefined {
  const refused: number[] = [];
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    if (versions.of[op] === -1) refused.push(op);
  }
  if (refused.length === 0) return order;
  const result: number[] = [];
  const done = new Uint8Array(history.size);
  const met = new Int32Array(history.processes);
  const mayBeCalled = (op: number) => {
    const process = history.process[op] as number;
    const mine = awaited[process] as readonly number[];
    let count = met[process] as number;
    while (count < mine.length && done[mine[count] as number] === 1) count++;
    met[process] = count;
    return count >= (needs[op] as number);
  };
  /**
   * `later`: for each process, its failed compare-and-sets that are not yet placed, latest first. `eligible`: those
   * whose prerequisites are met, and which wait only for the value to change.
   */
  const later: number[][] = Array.from({ length: history.processes }, () => []);
  for (const op of refused.reverse()) (later[history.process[op] as number] as number[]).push(op);
  let eligible: number[] = [];
  let version = 0;
  const call = (process: number) => {
    const mine = later[process] as number[];
    for (let op = mine.at(-1); op !== undefined && mayBeCalled(op); op = mine.at(-1)) {
      mine.pop();
      if (versions.not[op] === version) {
        eligible.push(op);
        // Do not stop at this waiting compare-and-set. If the guarantee does not order the session's observations, the
        // next one may be placed before it.
      } else put(op);
    }
  };
  const put = (op: number) => {
    done[op] = 1;
    result.push(op);
  };
  for (let process = 0; process < history.processes; process++) call(process);
  for (let index = 0; index < order.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const op = order[index] as number;
    if (!mayBeCalled(op)) return undefined;
    put(op);
    const process = history.process[op] as number;
    if (versions.of[op] !== version) {
      version = versions.of[op] as number;
      const placed = eligible.filter((waiting) => versions.not[waiting] !== version);
      eligible = eligible.filter((waiting) => versions.not[waiting] === version);
      for (const waiting of placed) {
        put(waiting);
        call(history.process[waiting] as number);
      }
    }
    call(process);
  }
  return eligible.length === 0 && later.every((rest) => rest.length === 0) ? result : undefined;
}

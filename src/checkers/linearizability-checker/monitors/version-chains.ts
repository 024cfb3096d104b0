import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import { CAS, FAILED_CAS, NO_OP, READ, WRITE } from '../register/register-history.js';
import { uniqueWritesMonitor } from '../register/unique-writes.js';

const ALGORITHM = 'append-chain monitor';

/**
 * A base version, which is the initial one or comes from a write, followed by the versions that appends derived from
 * it.
 */
export interface Chain {
  /** The write that created the base version; −1 for the initial version. */
  readonly writer: number;
  /** The versions, indexed by the number of appends. */
  readonly versions: number[];
  /** The operation that read the longest version; −1 if there is none. */
  witness: number;
}

/**
 * Translates the history of an object that grows by appends to that of a register. Every version is a unique value. An
 * append that a read contains becomes a compare-and-set from the previous version to its own, and an append that no
 * read contains becomes a write that is never read. This fixes the order of the appends that were read, and the
 * algorithm for registers decides the rest.
 *
 * @see uniqueWritesMonitor
 */
export class VersionChains {
  readonly first: Chain;
  private readonly kinds: Uint8Array;
  /** The version that each operation made or read, and the one that it replaced; −1 if there is none. */
  private readonly versions: Int32Array;
  private readonly replaced: Int32Array;
  /** The chain of each version. */
  private readonly chainOf: (Chain | undefined)[] = [];

  constructor(private readonly history: MonitoredHistory<unknown, unknown>) {
    this.kinds = new Uint8Array(history.size).fill(NO_OP);
    this.versions = new Int32Array(history.size).fill(-1);
    this.replaced = new Int32Array(history.size).fill(-1);
    this.first = this.begin(-1);
  }

  /** Records a write, and returns the new chain that it begins. */
  write(op: number): Chain {
    const chain = this.begin(op);
    this.kinds[op] = WRITE;
    this.versions[op] = chain.versions[0] as number;
    return chain;
  }

  /**
   * Marks an operation as a compare-and-set, which takes effect only if it finds this version. The new version that it
   * writes is recorded by {@link write}.
   */
  replace(op: number, version: number): void {
    this.kinds[op] = CAS;
    this.replaced[op] = version;
  }

  read(op: number, chain: Chain, length: number): void {
    this.kinds[op] = READ;
    this.versions[op] = chain.versions[length] as number;
  }

  /** Records an operation that found a value other than this version. */
  other(op: number, version: number): void {
    this.kinds[op] = FAILED_CAS;
    this.versions[op] = version;
  }

  /** Creates a version that no operation reads. */
  never(): number {
    return this.chainOf.push(undefined) - 1;
  }

  /** Whether a read contains this append. */
  isSeen(append: number): boolean {
    return this.versions[append] !== -1;
  }

  /**
   * Records that `witness` read this append right after the longest version of the chain. @returns operations that
   * contradict this, if any
   */
  extend(chain: Chain, append: number, witness: number): readonly number[] | undefined {
    if (this.versions[append] !== -1) {
      const elsewhere = this.chainOf[this.versions[append] as number] as Chain;
      return elsewhere === chain ? [witness] : [witness, elsewhere.witness];
    }
    this.kinds[append] = CAS;
    this.replaced[append] = chain.versions[chain.versions.length - 1] as number;
    this.versions[append] = this.chainOf.push(chain) - 1;
    chain.versions.push(this.versions[append] as number);
    return undefined;
  }

  /** Decides the history. All observations must have been recorded before. */
  decide(appends: Iterable<number>): MonitorResult | undefined {
    const { history, kinds, versions } = this;
    for (const append of appends) {
      if (versions[append] !== -1 || history.returnRank[append] === NEVER) continue;
      kinds[append] = WRITE;
      versions[append] = this.never();
    }
    const result = uniqueWritesMonitor(
      {
        size: history.size,
        kinds,
        values: versions,
        expected: this.replaced,
        callRank: history.callRank,
        returnRank: history.returnRank,
        refused: Uint8Array.from(kinds, (kind) => Number(kind === FAILED_CAS)),
        valueCount: this.chainOf.length,
      },
      history.pulse,
    );
    if (result === undefined) return undefined;
    if (result.verdict === 'legal') return { ...result, algorithm: ALGORITHM };
    // Extend the contradiction with the operations that prove the order of the appends: each chain's witness and
    // writer.
    const evidence = (op: number, version: Int32Array): readonly number[] => {
      const chain = this.chainOf[version[op] as number];
      return chain ? [chain.witness, chain.writer] : [];
    };
    return illegalResult(result.core.flatMap((op) => [op, ...evidence(op, versions), ...evidence(op, this.replaced)]));
  }

  private begin(writer: number): Chain {
    const chain: Chain = { writer, versions: [this.chainOf.length], witness: -1 };
    this.chainOf.push(chain);
    return chain;
  }
}

export function illegalResult(operations: readonly number[]): MonitorResult {
  return { verdict: 'illegal', algorithm: ALGORITHM, core: [...new Set(operations)].filter((op) => op >= 0) };
}

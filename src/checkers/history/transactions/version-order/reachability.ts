import type { DeadlineCheck } from '../../../linearizability-checker/budget/deadline.js';

type Link = readonly [from: number, to: number];

/**
 * The transitive closure of a graph without cycles. It takes one bit for each pair of vertices, so it is meant for a few
 * thousand vertices at most.
 */
export class Reachability {
  private readonly words: number;
  private readonly rows: Uint32Array;

  private constructor(
    private readonly vertices: number,
    rows?: Uint32Array,
  ) {
    this.words = (vertices + 31) >>> 5;
    this.rows = rows ?? new Uint32Array(vertices * this.words);
  }

  /** @returns undefined if the links contain a cycle */
  static of(vertices: number, links: readonly Link[], pulse: DeadlineCheck): Reachability | undefined {
    const sources: number[][] = Array.from({ length: vertices }, () => []);
    const left = new Int32Array(vertices);
    for (const [from, to] of links) {
      sources[to]?.push(from);
      (left[from] as number)++;
    }
    const reached = new Reachability(vertices);
    // Process the vertices in reverse topological order, so that a vertex's row is complete before its predecessors
    // copy it.
    const complete = [...left.keys()].filter((vertex) => left[vertex] === 0);
    for (const vertex of complete) {
      pulse();
      for (const source of sources[vertex] ?? []) {
        reached.takeOver(source, vertex);
        if (--(left[source] as number) === 0) complete.push(source);
      }
    }
    return complete.length === vertices ? reached : undefined;
  }

  copy(): Reachability {
    return new Reachability(this.vertices, this.rows.slice());
  }

  reaches(from: number, to: number): boolean {
    return (((this.rows[from * this.words + (to >>> 5)] as number) >>> (to & 31)) & 1) === 1;
  }

  /** Adds a link. @returns false if it would close a cycle. Then nothing changes. */
  link(from: number, to: number): boolean {
    if (from === to || this.reaches(to, from)) return false;
    if (this.reaches(from, to)) return true;
    for (let vertex = 0; vertex < this.vertices; vertex++) {
      if (vertex === from || this.reaches(vertex, from)) this.takeOver(vertex, to);
    }
    return true;
  }

  /** Adds `to`, and everything that it reaches, to what `from` reaches. */
  private takeOver(from: number, to: number): void {
    const { rows, words } = this;
    const row = from * words;
    for (let word = 0; word < words; word++) (rows[row + word] as number) |= rows[to * words + word] as number;
    (rows[row + (to >>> 5)] as number) |= 1 << (to & 31);
  }
}

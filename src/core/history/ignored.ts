import { count, grouped } from '../kernel/count.js';

/** Maximum number of kinds that are listed by name. Further kinds are only counted. */
const NAMED = 20;
const LONGEST_NAME = 80;

/** Counts what a trace reader had to ignore: how often each kind occurred, and where it first did. */
export class IgnoredCounts {
  total = 0;
  private readonly kinds = new Map<string, { times: number; readonly place: string }>();

  add(kind: string, file: string, line: number): void {
    this.total++;
    const known = this.kinds.get(kind);
    if (known !== undefined) known.times++;
    else if (this.kinds.size < NAMED) this.kinds.set(kind, { times: 1, place: `${file}, line ${line}` });
  }

  /** "Sing (a.ndjson, line 4; 2 in total), Dance (b.ndjson, line 1; 1 in total)" */
  inWords(): string {
    const named = [...this.kinds].map(([kind, { times, place }]) => {
      const name = kind.length > LONGEST_NAME ? `${kind.slice(0, LONGEST_NAME)}…` : kind;
      return `${name} (${place}; ${grouped(times)} in total)`;
    });
    const others = [...this.kinds.values()].reduce((rest, { times }) => rest - times, this.total);
    return [...named, ...(others > 0 ? [`and ${count(others, 'other')}`] : [])].join(', ');
  }

  /** A note that begins with these words; none if nothing was ignored. */
  notes(words: string): string[] {
    return this.total === 0 ? [] : [`${words}: ${this.inWords()}`];
  }
}

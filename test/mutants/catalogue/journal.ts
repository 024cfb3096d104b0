import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import type { Effort, Search } from './hunter.js';

export type Entry = Search & Effort;

/** The searches that have ended. With a file, a later call goes on where an earlier one stopped. */
export class Journal {
  private readonly entries = new Map<string, Entry>();

  constructor(private readonly file?: string) {
    if (file === undefined || !existsSync(file)) return;
    for (const line of readFileSync(file, 'utf8').split('\n').filter(Boolean)) {
      const entry = JSON.parse(line) as Entry;
      this.entries.set(keyOf(entry), entry);
    }
  }

  /** Whether the search could show nothing new: it has found its bug, or has used up as large a budget. */
  settles(search: Search): boolean {
    const known = this.entries.get(keyOf(search));
    if (known === undefined) return false;
    return (
      known.kill !== undefined ||
      known.cpuS >= search.budgetS ||
      known.runs >= (search.mostRuns ?? Number.POSITIVE_INFINITY)
    );
  }

  add(entry: Entry): void {
    this.entries.set(keyOf(entry), entry);
    if (this.file !== undefined) appendFileSync(this.file, `${JSON.stringify(entry)}\n`);
  }

  all(): Entry[] {
    return [...this.entries.values()];
  }

  /** One entry for each seed. */
  of({ system, options }: Pick<Search, 'system' | 'options'>, traces: boolean): Entry[] {
    return this.all().filter((entry) => keyOf(entry) === keyOf({ system, options, traces, seed: entry.seed }));
  }
}

function keyOf({ system, options, traces, seed }: Omit<Search, 'budgetS'>): string {
  return JSON.stringify([system, options, traces, seed]);
}

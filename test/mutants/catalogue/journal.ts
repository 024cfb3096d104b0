import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import type { Effort, Search, Story } from './hunter.js';
import type { ServerEffort, ServerSearch } from './servers.js';

export type Entry = Search & Effort & { readonly story?: Story };
export type ServerEntry = ServerSearch & ServerEffort;

/** Records the finished searches. If it has a file, a later invocation resumes where an earlier one stopped. */
export class Journal {
  private readonly entries = new Map<string, Entry>();
  private readonly servers = new Map<string, ServerEntry>();

  constructor(private readonly file?: string) {
    if (file === undefined || !existsSync(file)) return;
    for (const line of readFileSync(file, 'utf8').split('\n').filter(Boolean)) {
      this.keep(JSON.parse(line) as Entry | ServerEntry);
    }
  }

  /** Whether the search can be skipped: an earlier one has found the bug, was cut off, or used at least this budget. */
  settles(search: Search): boolean {
    const known = this.entries.get(keyOf(search));
    if (known === undefined) return false;
    return (
      known.kill !== undefined ||
      known.cutOff !== undefined ||
      known.cpuS >= search.budgetS ||
      known.runs >= (search.mostRuns ?? Number.POSITIVE_INFINITY)
    );
  }

  settlesServer({ row, seed, mostRuns }: ServerSearch): boolean {
    return this.ofServer(row).some((known) => known.seed === seed && (known.kill || known.runs >= mostRuns));
  }

  /** Replaces an earlier entry of the same search. */
  add(entry: Entry | ServerEntry): void {
    this.keep(entry);
    if (this.file !== undefined) appendFileSync(this.file, `${JSON.stringify(entry)}\n`);
  }

  all(): Entry[] {
    return [...this.entries.values()];
  }

  /** One entry for each seed. */
  of({ system, options }: Pick<Search, 'system' | 'options'>, traces: boolean): Entry[] {
    return this.all().filter((entry) => keyOf(entry) === keyOf({ ...entry, system, options, traces }));
  }

  ofServer(row: string): ServerEntry[] {
    return [...this.servers.values()].filter((entry) => entry.row === row);
  }

  hasFalseAlarm(): boolean {
    return [...this.all(), ...this.servers.values()].some(({ kill }) => kill?.isFalseAlarm);
  }

  private keep(entry: Entry | ServerEntry): void {
    if ('row' in entry) this.servers.set(`${entry.row} ${entry.seed}`, entry);
    else this.entries.set(keyOf(entry), entry);
  }
}

function keyOf({ system, options, traces, seed, withoutScenarios = [] }: Omit<Search, 'budgetS'>): string {
  return JSON.stringify([system, options, traces, seed, withoutScenarios]);
}

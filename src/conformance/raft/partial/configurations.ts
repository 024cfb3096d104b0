import type { PartialMessage, PartialTraceEvent } from '../../../core/history/raft/schema.js';
import type { Configuration } from '../../../core/history/trace.js';
import type { KnownLog } from './known-log.js';
import { includes } from './range.js';

/** One list of voters, or in joint consensus two. */
export type VoterLists = readonly (readonly string[])[];

/** A configuration, and the entry from which it applies: a configuration change, or the last entry of a snapshot. */
interface Recorded {
  readonly index: number;
  readonly term: number;
  readonly lists: VoterLists;
}

type Entries = readonly { readonly term?: number | undefined; readonly configuration?: Configuration | undefined }[];

/**
 * The configurations recorded by any node of a trace. Index and term identify an entry in all logs (Log Matching), so a
 * node's log shows which configuration it uses, even if another node recorded that configuration.
 */
export class RecordedConfigurations {
  private readonly recorded = new Map<string, Recorded>();
  /** Highest index first. */
  private sorted: readonly Recorded[] | undefined;
  /** Whether the trace has configurations. */
  any = false;
  /** Whether a configuration may have been missed, because some entries or their terms are not recorded. */
  private incomplete = false;
  private hasInitial = false;

  note(event: PartialTraceEvent): void {
    switch (event.name) {
      case 'InitState':
        this.add(event.snapshotIndex, event.snapshotTerm, event.configuration);
        this.addEntries(event.snapshotIndex, event.log);
        break;
      case 'InstallSnapshot':
        this.add(event.index, event.term, event.configuration);
        this.addEntries(event.index, event.log);
        break;
      case 'Append':
        this.incomplete ||= event.entries === undefined;
        this.addEntries(event.from === undefined ? undefined : event.from - 1, event.entries);
        break;
      case 'Send':
      case 'Receive':
        this.addMessage(event.message);
        break;
    }
  }

  /** Whether the initial configuration and all later ones are known. */
  get areKnown(): boolean {
    return !this.incomplete && this.hasInitial;
  }

  /** Whether the trace has a configuration after the initial one. */
  get changes(): boolean {
    return [...this.recorded.values()].some(({ index }) => index > 0);
  }

  /** All nodes that a configuration names. */
  *named(): Generator<string> {
    for (const { lists } of this.recorded.values()) for (const list of lists) yield* list;
  }

  /**
   * The configurations that a node with this log may be using. Undefined if it may be using one that the trace does not
   * record, such as the initial one.
   *
   * @param ceiling the highest term that an entry of the log may have
   * @param elected the term of the node's election, to get its configuration at that time: only earlier terms count
   */
  usedBy(log: KnownLog, ceiling: number, elected = Number.POSITIVE_INFINITY): readonly VoterLists[] | undefined {
    if (this.incomplete) return undefined;
    this.sorted ??= [...this.recorded.values()].sort((one, other) => other.index - one.index);
    const possible: VoterLists[] = [];
    for (const configured of this.sorted) {
      const { index, lists } = configured;
      if (
        configured.term >= elected ||
        index > log.lastIndex.to ||
        !includes(log.termAt(index, ceiling), configured.term)
      )
        continue;
      possible.push(lists);
      if (log.has(configured)) return possible;
    }
    return undefined;
  }

  private addMessage(message: PartialMessage): void {
    if (message.type === 'AppendEntries') this.addEntries(message.prevLogIndex, message.entries);
    else if (message.type === 'InstallSnapshot') {
      this.add(message.lastIncludedIndex, message.lastIncludedTerm, message.configuration);
    }
  }

  /**
   * Records the configurations among these entries.
   *
   * @param before index of the entry before the first one
   */
  private addEntries(before: number | undefined, entries: Entries = []): void {
    entries.forEach(({ term, configuration }, position) => {
      this.incomplete ||= term === undefined;
      this.add(before === undefined ? undefined : before + 1 + position, term, configuration);
    });
  }

  private add(index: number | undefined, term: number | undefined, configuration: Configuration | undefined): void {
    if (configuration === undefined) return;
    this.any = true;
    if (index === undefined || term === undefined) {
      this.incomplete = true;
      return;
    }
    this.hasInitial ||= index === 0;
    const { voters, next } = configuration;
    this.recorded.set(`${index} ${term}`, { index, term, lists: next === undefined ? [voters] : [voters, next] });
  }
}

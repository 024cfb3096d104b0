import type { DurableRecord, Effect, PersistEffect } from '../../core/contracts/protocol.js';
import type { GroupId } from '../../core/history/multiraft/steps.js';
import type { RaftMessage } from '../raft/index.js';

/** What one group wrote in one step. */
interface GroupRecord {
  readonly group: GroupId;
  /** Whether the records replace all earlier ones of the group. */
  readonly replaces: boolean;
  readonly records: readonly DurableRecord[];
}

type Write = PersistEffect<RaftMessage>;

/** A write that is durable, and the group that waits for it. */
export interface Completed {
  readonly group: GroupId;
  readonly write: Write;
}

/** The file is rewritten when its obsolete records outnumber the live ones by more than this. */
const TOLERATED = 1000;

/**
 * The write-ahead log that all groups of a node share. Groups that write during a sync wait for the next sync, which
 * covers them all (group commit). A group's snapshot makes only that group's records obsolete. The file is rewritten
 * when more than half of it is obsolete.
 */
export class SharedLog {
  /** The live records of each group, in the order of writing. */
  private readonly valid = new Map<GroupId, GroupRecord[]>();
  private validCount = 0;
  private outdated = 0;
  private waiting: Completed[] = [];
  private writing: { readonly token: number; readonly completed: readonly Completed[] } | undefined;
  private tokens = 0;

  /** Loads the records that were recovered from disk, and returns the live ones by group. */
  recover(recovered: readonly DurableRecord[]): Map<GroupId, DurableRecord[]> {
    for (const record of recovered as readonly GroupRecord[]) this.add(record);
    return new Map([...this.valid].map(([group, records]) => [group, records.flatMap((each) => [...each.records])]));
  }

  write(group: GroupId, write: Write): void {
    this.waiting.push({ group, write });
  }

  /** Starts the next sync, if a group waits and none is in progress. */
  flush<Message>(emit: (effect: Effect<Message>) => void): void {
    if (this.writing !== undefined || this.waiting.length === 0) return;
    const records = this.waiting.map(({ group, write }) => ({
      group,
      replaces: write.mode === 'replace',
      records: write.records,
    }));
    for (const record of records) this.add(record);
    const token = ++this.tokens;
    this.writing = { token, completed: this.waiting };
    this.waiting = [];
    const rewrites = this.outdated > this.validCount + TOLERATED;
    if (rewrites) this.outdated = 0;
    emit({
      kind: 'persist',
      mode: rewrites ? 'replace' : 'append',
      records: rewrites ? [...this.valid.values()].flat() : records,
      then: [],
      token,
    });
  }

  /** Call this when the sync with this token is complete. Returns the writes that it made durable, in order. */
  completed(token: number): readonly Completed[] {
    const { writing } = this;
    if (writing?.token !== token) return [];
    this.writing = undefined;
    return writing.completed;
  }

  private add(record: GroupRecord): void {
    const records = this.valid.get(record.group) ?? [];
    if (record.replaces) {
      this.outdated += records.length;
      this.validCount -= records.length;
      records.length = 0;
    }
    records.push(record);
    this.validCount++;
    this.valid.set(record.group, records);
  }
}

import type { Outcome } from '../../history/events.js';
import type { Micros } from '../../kernel/units.js';
import type { BugSwitches } from '../bug-switches.js';
import type { ReplicatedMachine } from '../kv/state-machine.js';
import type { BugName } from './bugs.js';
import type { RaftLog } from './log.js';
import type { Entry } from './messages.js';

/** Known bugs between the log and the state machine that need state of their own. The correct node has no such object. */
export class FaultyApply {
  /** Entries that a leader has overwritten, by index. */
  private readonly cache = new Map<number, Entry>();
  /** The latest command of each session, and when this node applied it. */
  private readonly latest = new Map<string, { readonly serial: number; readonly atUs: Micros }>();

  private constructor(
    private readonly bugs: BugSwitches<BugName>,
    private readonly log: RaftLog,
    private readonly sessionLifeUs: Micros,
  ) {}

  static ifNeeded(bugs: BugSwitches<BugName>, log: RaftLog, sessionLifeUs: Micros): FaultyApply | undefined {
    const { appliesOverwrittenEntries, expiresSessionsLocally, readsUncommitted } = bugs.on;
    const isNeeded = appliesOverwrittenEntries || expiresSessionsLocally || readsUncommitted;
    return isNeeded ? new FaultyApply(bugs, log, sessionLifeUs) : undefined;
  }

  /** Called before the log drops its entries from this index on. */
  truncating(from: number): void {
    if (!this.bugs.on.appliesOverwrittenEntries) return;
    for (const [offset, entry] of this.log.slice(from, this.log.lastIndex).entries())
      this.cache.set(from + offset, entry);
  }

  /** What the node applies in place of the committed entries from this index on. */
  entries(from: number, committed: readonly Entry[], nowUs: Micros): readonly Entry[] {
    return committed.map((entry, offset) => {
      const cached = this.cache.get(from + offset);
      this.cache.delete(from + offset);
      if (cached && cached.term !== entry.term && this.bugs.strikes('appliesOverwrittenEntries')) return cached;
      return this.bugs.on.expiresSessionsLocally ? this.withoutExpiredSession(entry, nowUs) : entry;
    });
  }

  /** A command without a session is executed even if it is a retry. */
  private withoutExpiredSession(entry: Entry, nowUs: Micros): Entry {
    if (entry.command?.session === undefined) return entry;
    const { operation, session } = entry.command;
    const latest = this.latest.get(session.client);
    this.latest.set(session.client, { serial: session.serial, atUs: nowUs });
    const isLateRetry = latest?.serial === session.serial && nowUs - latest.atUs > this.sessionLifeUs;
    return isLateRetry && this.bugs.strikes('expiresSessionsLocally') ? { ...entry, command: { operation } } : entry;
  }

  /** The value after all entries of the log, committed or not. Undefined if the node reads correctly. */
  dirtyRead(key: string, lastApplied: number, copyOfMachine: () => ReplicatedMachine): Outcome | undefined {
    const commands = this.log.slice(lastApplied + 1, this.log.lastIndex).flatMap(({ command }) => command ?? []);
    if (!commands.some(({ operation }) => operation.key === key) || !this.bugs.strikes('readsUncommitted'))
      return undefined;
    const machine = copyOfMachine();
    for (const command of commands) machine.apply(command);
    return machine.answerRead(key);
  }
}

import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Clock } from '../../../core/ports/clock.js';
import {
  matchesOperation,
  operationName,
  parseFileOperation,
  pathTemplateOf,
  tallyNameOf,
} from '../../../core/ports/file-operations.js';
import type { FunctionEntryPoint, PausedEntry } from '../../../core/ports/functions.js';
import type { FileOperationCounts } from '../../../results/store/file-operations.js';

/** Java makes these files for its own tools. */
const OF_RUNTIME = /^\/tmp\/hsperfdata_/;

/** A program that names its files after its data has endless operations. Those beyond this number are not counted. */
const MOST_OPERATIONS = 400;

export interface FileWait {
  readonly clock: Clock;
  /** Resolves when the wait is given up. */
  readonly end: Promise<unknown>;
  /** Whether the fault could begin at this node now. */
  readonly mayHit: (node: NodeId) => boolean;
}

interface Names {
  readonly own: string;
  /** The name in `counts`, which similar operations may share. Undefined if there are too many. */
  readonly counted: string | undefined;
}

/** Returns the entry at which the fault begins, or nothing to wait on. */
type Choice = (
  node: NodeId,
  names: Names,
  timeUs: Micros,
) => Pick<FunctionEntryPoint, 'function' | 'entry' | 'sinceUs'> | undefined;

/** Names and counts the file operations of a run's nodes, and lets faults wait for them. */
export class FileOperationWatch {
  readonly counts: FileOperationCounts = {};
  private readonly known: Set<string>;
  private readonly names = new Map<string, Names>();
  /** By node: the file that its latest operation has created. */
  private readonly created = new Map<NodeId, string | undefined>();
  private readonly scratch = new Set<string>();
  /** Each returns whether it has taken the operation. */
  private readonly waiters = new Set<(...made: Parameters<Choice>) => boolean>();

  /** @param tried see the run's option `triedFiles` */
  constructor(readonly tried: Readonly<Record<string, number>> = {}) {
    this.known = new Set(Object.keys(tried));
  }

  stepped(timeUs: Micros, node: NodeId, step: string, path: string, isStarting: boolean): void {
    if (step === 'write' || !path.startsWith('/') || OF_RUNTIME.test(path)) return;
    const names = getOrAdd(this.names, step + isStarting + path, () =>
      this.namesOf(operationName(step, path, isStarting)),
    );
    const { counted } = names;
    if (counted) {
      this.known.add(counted);
      this.counts[counted] ??= { seen: 0, crashes: 0 };
      this.counts[counted].seen++;
    }
    for (const takes of this.waiters) if (takes(node, names, timeUs)) return;
  }

  private namesOf(own: string): Names {
    const counted = tallyNameOf(own, [...this.known]);
    return { own, counted: this.known.size < MOST_OPERATIONS || this.known.has(counted) ? counted : undefined };
  }

  /** Call it for each step, also before the load. */
  findScratch(node: NodeId, step: string, path: string): void {
    if (step === 'remove' && this.created.get(node) === path) this.scratch.add(pathTemplateOf(path));
    if (step !== 'write') this.created.set(node, step === 'create' ? path : undefined);
  }

  /** Whether a node has removed this file right after creating it, as servers do to test a folder. */
  isOfScratch(operation: string): boolean {
    return this.scratch.has(parseFileOperation(operation)?.file ?? '');
  }

  crashedAt(operation: string): void {
    const counts = this.counts[operation] ?? this.counts[tallyNameOf(operation, [...this.known])];
    if (counts) counts.crashes++;
    // The next process may remove a file that this one meant to keep.
    this.created.clear();
  }

  /** Waits until a node has made an operation with this name for the `entry`th time. */
  named(given: string, entry: number, wait: FileWait): Promise<PausedEntry | undefined> {
    const sinceUs = wait.clock.nowUs();
    const entries = new Map<string, number>();
    return this.next(wait, (node, names) => {
      const operation = [names.counted, names.own].find((name) => name && matchesOperation(given, name));
      if (!operation) return undefined;
      const own = (entries.get(node + operation) ?? 0) + 1;
      entries.set(node + operation, own);
      return own >= entry && wait.mayHit(node) ? { function: operation, entry: own, sinceUs } : undefined;
    });
  }

  /** Resolves right after the chosen operation, before the node's next change of a file. */
  next({ clock, end }: FileWait, choose: Choice): Promise<PausedEntry | undefined> {
    const beganUs = clock.nowUs();
    return new Promise((resolve) => {
      const waiter = (node: NodeId, names: Names, timeUs: Micros): boolean => {
        // In a replay, the events of the first microsecond may come in another order.
        const chosen = timeUs > beganUs && choose(node, names, timeUs);
        if (!chosen) return false;
        this.waiters.delete(waiter);
        clock.setTimer(1, () => resolve({ node, ...chosen, thread: 0, release: () => {} }));
        return true;
      };
      const giveUp = (): void => void (this.waiters.delete(waiter) && resolve(undefined));
      this.waiters.add(waiter);
      end.then(giveUp, giveUp);
    });
  }
}

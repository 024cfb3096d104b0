import { getOrAdd } from '../../core/kernel/maps.js';
import type { Micros } from '../../core/kernel/units.js';
import { AT_START_SUFFIX } from '../../core/ports/file-operations.js';
import type { PausedEntry } from '../../core/ports/functions.js';
import type { FileOperationWatch, FileWait } from '../context/trackers/file-operations.js';

/** An operation is routine if the nodes have made it so many `times`, and this `share` as often as their most frequent one. */
const ROUTINE = { times: 10, share: 0.25 } as const;

/** The tries that an operation counts as having had. Those of a start would otherwise hide the catching up that follows. */
const HANDICAP = { atStart: 1, scratch: 2 } as const;

interface Wish {
  readonly isWanted: (operation: string) => boolean;
  /** Waits in the same situation can expect the same operations. */
  readonly situation: string;
  /** After this time, any wanted operation that recurs will do. */
  readonly patienceUs: Micros;
  /** Whether the wanted operations may come only once. None is then passed over for one that only earlier runs have made. */
  readonly mayComeOnce: boolean;
}

/**
 * Chooses the file operation that has had the fewest faults. Nobody knows which operations are still to come, so it takes
 * one at once if none that it expects was tried less. The further ahead an operation is, the later in the wait it is taken.
 */
export class LeastTriedChooser {
  private readonly tries: Map<string, number>;
  /** By situation: the operations that were awaited in vain, and have not come since. */
  private readonly absent = new Map<string, Set<string>>();

  constructor(private readonly files: FileOperationWatch) {
    this.tries = new Map(Object.entries(files.tried));
  }

  async next(wait: FileWait, { isWanted, situation, patienceUs, mayComeOnce }: Wish): Promise<PausedEntry | undefined> {
    const beganUs = wait.clock.nowUs();
    const absent = getOrAdd(this.absent, situation, () => new Set());
    const come = new Set<string>();
    const latestUs = new Map<string, Micros>();
    let lead = 0;
    const entered = await this.files.next(wait, (node, { counted: operation }, timeUs) => {
      if (!operation) return undefined;
      const beforeUs = latestUs.get(node + operation) ?? beganUs;
      latestUs.set(node + operation, timeUs);
      if (!isWanted(operation) || !wait.mayHit(node) || beforeUs === timeUs) return undefined;
      come.add(operation);
      absent.delete(operation);
      const expected = mayComeOnce ? Object.keys(this.files.counts) : this.known;
      lead = this.leadOf(
        operation,
        expected.filter((each) => !absent.has(each) && isWanted(each)),
      );
      // Operations come in series. One that is ahead lets the rest of its series pass once.
      if (lead > 0 && beforeUs === beganUs) return undefined;
      if (timeUs - beganUs < (patienceUs * lead) / (lead + 1)) return undefined;
      this.tries.set(operation, (this.tries.get(operation) ?? 0) + 1);
      // A schedule waits only from the one before, so that it needs no earlier load.
      return {
        function: operation,
        entry: 1,
        sinceUs: beforeUs === beganUs ? beganUs : Math.floor((beforeUs + timeUs) / 2),
      };
    });
    if (lead > 0) for (const each of this.known) if (!come.has(each)) absent.add(each);
    return entered;
  }

  private get known(): string[] {
    return Object.keys({ ...this.files.tried, ...this.files.counts });
  }

  private triesOf(operation: string): number {
    const ofStart = operation.endsWith(AT_START_SUFFIX) ? HANDICAP.atStart : 0;
    return (this.tries.get(operation) ?? 0) + ofStart + (this.files.isOfScratch(operation) ? HANDICAP.scratch : 0);
  }

  /**
   * How many tries it is ahead. A routine operation counts one more, because it would always come before the rare ones.
   * So does a tried one while there is one that no node has survived, because unknown ones may follow that.
   */
  private leadOf(operation: string, expected: readonly string[]): number {
    const { counts } = this.files;
    const most = Math.max(...Object.values(counts).map((each) => each.seen));
    const seen = counts[operation]?.seen ?? 0;
    const wasNeverSurvived = (name: string): boolean => {
      const own = counts[name];
      return own !== undefined && own.crashes > 0 && own.seen - Number(name === operation) === own.crashes;
    };
    const hidesOthers = Boolean(this.tries.get(operation)) && expected.some(wasNeverSurvived);
    const isRoutine = !operation.endsWith(AT_START_SUFFIX) && seen >= Math.max(ROUTINE.times, ROUTINE.share * most);
    return (
      this.triesOf(operation) -
      Math.min(...expected.map((each) => this.triesOf(each))) +
      Number(isRoutine || hidesOthers)
    );
  }
}

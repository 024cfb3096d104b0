import { stripVTControlCharacters } from 'node:util';
import { isSdkNotice } from '../../../backends/assertions/sdk-files.js';
import { lastNonStackLine } from '../../../checkers/test-commands/exit-codes.js';
import { LineSplitter } from '../../../core/kernel/line-splitter.js';

/** A panic's reason may be far above the end of its stacks, so more lines are kept than told. */
const MOST = { lineBytes: 1 << 20, kept: 2000, told: 30, characters: 1000 } as const;

/** The end of what one command has written. */
export class OutputTail {
  private readonly lines: string[] = [];
  private readonly streams = { stdout: this.splitter(), stderr: this.splitter() };

  /** @param onLine receives every line */
  constructor(private readonly onLine: (line: string) => void) {}

  add(to: 'stdout' | 'stderr', bytes: Uint8Array): void {
    this.streams[to].push(Buffer.from(bytes));
  }

  /** The last lines, after the one that gives the reason if that is not among them. */
  end(): string[] {
    for (const stream of Object.values(this.streams)) stream.finish();
    const last = this.lines.slice(-MOST.told);
    const reason = lastNonStackLine(this.lines);
    return reason === undefined || last.includes(reason) ? last : [reason, '    …', ...last];
  }

  private splitter(): LineSplitter {
    const keep = (line: string): void => {
      this.onLine(line);
      if (line.trim() === '' || isSdkNotice(line)) return;
      const kept = this.lines.push(stripVTControlCharacters(line.slice(0, MOST.characters)));
      if (kept > 2 * MOST.kept) this.lines.splice(0, MOST.kept);
    };
    return new LineSplitter(MOST.lineBytes, keep, () => keep(`(a line of more than ${MOST.lineBytes} bytes)`));
  }
}

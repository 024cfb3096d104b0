import { LogHider } from '../../../core/secrets/hide-secrets.js';
import { LineWriter, type RunFolder } from '../../../results/store/results.js';

const FILE = 'commands.log';
const MOST_CHARACTERS = 32 * 2 ** 20;

/** The output of all test commands, in the run's folder. */
export class CommandLog {
  private writer: LineWriter | undefined;
  private readonly hider = new LogHider();
  private characters = 0;
  private isClosed = false;

  constructor(
    private readonly folder: RunFolder,
    private readonly onError: (error: unknown) => void,
  ) {}

  write(line: string): void {
    if (this.isClosed) return;
    this.characters += line.length;
    const isFull = this.characters > MOST_CHARACTERS;
    try {
      this.writer ??= new LineWriter(this.folder.file(FILE), 'buffered');
      this.writer.write(isFull ? 'The rest is left out: this file has reached its size limit.' : this.hider.hide(line));
      if (!isFull) return;
    } catch (error) {
      this.onError(error);
    }
    this.close();
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    try {
      this.writer?.close();
    } catch (error) {
      this.onError(error);
    }
  }
}

import type { Wires } from '../../core/contracts/program.js';

/** The maximum size of a file, in characters. */
const MAX_SIZE = 32 * 2 ** 20;

/** A file of JSON lines in the run's folder. It is created with the first line after its header. */
export class LineFile<Line extends object> {
  /** The last line that was saved, once the file is full. */
  endsAt: number | undefined;
  /** The number that the next line gets, also if it is not saved. */
  nextLine = 2;
  private size = 0;

  constructor(
    readonly name: string,
    private readonly header: Line,
    private readonly save: Wires['save'] | undefined,
  ) {}

  /** The name, and where the file ends if it is full. */
  get described(): string {
    return this.endsAt === undefined ? this.name : `${this.name}, up to line ${this.endsAt}`;
  }

  /** Returns the line's number. */
  add(line: Line): number {
    if (this.nextLine === 2) this.write(this.header);
    this.write(line);
    return this.nextLine++;
  }

  private write(value: object): void {
    if (this.endsAt !== undefined || this.save === undefined) return;
    const line = JSON.stringify(value);
    this.size += line.length + 1;
    if (this.size <= MAX_SIZE) this.save(this.name, line);
    else this.endsAt = this.nextLine - 1;
  }
}

const LF = 10;
const CR = 13;
/** How many bytes of an overlong line are kept for the report. */
const SHOWN_BYTES = 60;

/** Cuts a stream of UTF-8 into lines, which may end in LF or CRLF. */
export class LineSplitter {
  /** The number of lines that were too long and were left out, and the beginning of the first. */
  readonly tooLong = { count: 0, beginning: '' };
  private begun: Buffer[] = [];
  private begunBytes = 0;
  private isFirst = true;

  constructor(
    private readonly mostBytes: number,
    private readonly onLine: (line: string) => void,
  ) {}

  /** Reads at most `mostLines` lines, and returns the remaining bytes. */
  push(bytes: Buffer, mostLines: number): Buffer {
    let start = 0;
    for (let lines = 0; lines < mostLines && start < bytes.length; lines++) {
      const end = bytes.indexOf(LF, start);
      if (end < 0) {
        this.keep(bytes.subarray(start));
        return bytes.subarray(bytes.length);
      }
      if (this.begunBytes === 0 && end - start <= this.mostBytes) this.emit(bytes, start, end);
      else {
        this.keep(bytes.subarray(start, end));
        this.finish();
      }
      start = end + 1;
    }
    return bytes.subarray(start);
  }

  /** The start of the current line, whose newline has not arrived yet. */
  unfinished(): string {
    return Buffer.concat(this.begun, Math.min(this.begun.length > 0 ? this.begunBytes : 0, SHOWN_BYTES)).toString();
  }

  /** Emits the current line although its newline has not arrived. Does nothing between lines. */
  finish(): void {
    const line = Buffer.concat(this.begun);
    this.begun = [];
    this.begunBytes = 0;
    if (line.length > 0) this.emit(line, 0, line.length);
  }

  private keep(bytes: Buffer): void {
    if (this.begunBytes > this.mostBytes) return;
    this.begun.push(bytes);
    this.begunBytes += bytes.length;
    if (this.begunBytes <= this.mostBytes) return;
    if (this.tooLong.count++ === 0) this.tooLong.beginning = this.unfinished();
    this.begun = [];
  }

  private emit(bytes: Buffer, start: number, end: number): void {
    const line = bytes.toString('utf8', start, end > start && bytes[end - 1] === CR ? end - 1 : end);
    const hasMark = this.isFirst && line.startsWith('\uFEFF');
    this.isFirst = false;
    this.onLine(hasMark ? line.slice(1) : line);
  }
}

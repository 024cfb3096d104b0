const LF = 10;
/** How much of an overlong or unfinished line is kept for a report. */
const SHOWN = 60;

/** Cuts a stream of UTF-8 or of text into lines, which may end in LF or CRLF. */
export class LineSplitter<Piece extends Buffer | string = Buffer> {
  /** The number of lines that were too long and were left out, and the beginning of the first. */
  readonly tooLong = { count: 0, beginning: '' };
  private begun: Piece[] = [];
  private begunLength = 0;
  private isFirst = true;

  /**
   * @param longest in bytes, or in characters if the pieces are text
   * @param onTooLong is called as soon as a line is too long, before it ends
   */
  constructor(
    private readonly longest: number,
    private readonly onLine: (line: string) => void,
    private readonly onTooLong?: () => void,
  ) {}

  /** Reads at most `mostLines` lines, and returns how much of the piece it has read. */
  push(piece: Piece, mostLines = Number.POSITIVE_INFINITY): number {
    let start = 0;
    for (let lines = 0; lines < mostLines && start < piece.length; lines++) {
      const end = typeof piece === 'string' ? piece.indexOf('\n', start) : piece.indexOf(LF, start);
      if (end < 0) {
        this.keep(piece, start, piece.length);
        return piece.length;
      }
      if (this.begunLength === 0 && end - start <= this.longest) {
        this.emit(typeof piece === 'string' ? piece.slice(start, end) : piece.toString('utf8', start, end));
      } else {
        this.keep(piece, start, end);
        this.finish();
      }
      start = end + 1;
    }
    return start;
  }

  /** The start of the current line, whose newline has not arrived yet. */
  unfinished(length = SHOWN): string {
    if (typeof this.begun[0] !== 'object') return this.begun.join('').slice(0, length);
    return Buffer.concat(this.begun as Buffer[], Math.min(this.begunLength, length)).toString();
  }

  /** Emits the current line although its newline has not arrived. Does nothing between lines. */
  finish(): void {
    const line = this.unfinished(this.longest);
    this.begun = [];
    this.begunLength = 0;
    if (line !== '') this.emit(line);
  }

  private keep(piece: Piece, start: number, end: number): void {
    if (this.begunLength > this.longest) return;
    this.begun.push((typeof piece === 'string' ? piece.slice(start, end) : piece.subarray(start, end)) as Piece);
    this.begunLength += end - start;
    if (this.begunLength <= this.longest) return;
    if (this.tooLong.count++ === 0) this.tooLong.beginning = this.unfinished();
    this.begun = [];
    this.onTooLong?.();
  }

  private emit(text: string): void {
    const line = text.endsWith('\r') ? text.slice(0, -1) : text;
    const hasMark = this.isFirst && line.startsWith('\uFEFF');
    this.isFirst = false;
    this.onLine(hasMark ? line.slice(1) : line);
  }
}

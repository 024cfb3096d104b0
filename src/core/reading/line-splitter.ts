import { MAX_FORM, malformedAt } from './malformed.js';

/** Splits a text that arrives in pieces into lines. */
export class LineSplitter {
  private begun = '';
  private line = 1;

  constructor(private readonly file: string) {}

  /**
   * Returns the lines that end in this piece, without their line ends.
   *
   * @throws AssayError `bad-file` if a line is too long
   */
  push(text: string): string[] {
    const lines = text.split('\n');
    lines[0] = this.begun + lines[0];
    this.begun = lines.pop() ?? '';
    this.line += lines.length;
    if (this.begun.length > MAX_FORM) {
      throw malformedAt(
        this.file,
        { line: this.line, column: 1 },
        `this line does not end within ${MAX_FORM} characters`,
        'Check that the file is a history.',
      );
    }
    return lines.map((line) => (line.endsWith('\r') ? line.slice(0, -1) : line));
  }

  /** The text after the last line end. */
  rest(): string {
    return this.begun;
  }
}

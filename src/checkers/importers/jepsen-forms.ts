import type { OperationEvent, Value } from '../../core/history/events.js';
import { messageOf } from '../../core/kernel/errors.js';
import { excerpt, type FilePosition, malformedAt } from '../../core/reading/malformed.js';
import type { OpenConvention } from './conventions.js';
import { FormSplitter, type RecordText, type Syntax } from './form-splitter.js';
import type { Importer, ImportOptions, UnorderedHistory } from './importer.js';
import { JepsenEventConverter } from './jepsen-events.js';
import { FormError, parseJson, readForm } from './read-form.js';
import { type HistoryRecord, RecordReader } from './record-reader.js';
import { RecordScanner } from './record-scanner.js';

const NEWLINE = 0x0a;

/**
 * Reads histories of maps in EDN (Jepsen, Knossos, Maelstrom, Porcupine's key-value logs) or JSON (elle-cli). The maps
 * follow each other, or are wrapped in one vector, list or array.
 */
export class JepsenMapImporter implements Importer {
  private splitter: FormSplitter;
  private readonly scanner = new RecordScanner();
  private readonly decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  private readonly reader: RecordReader;
  private readonly events: JepsenEventConverter;
  private readonly cut: string[] = [];
  /** The current file, if the history has several. */
  private among: string | undefined;

  constructor(
    private file: string,
    private readonly syntax: Syntax,
    options: ImportOptions,
  ) {
    this.splitter = new FormSplitter(file, syntax);
    this.reader = new RecordReader(syntax);
    this.events = new JepsenEventConverter(file, options);
  }

  push(text: string): OperationEvent[] {
    const records: HistoryRecord[] = [];
    this.read(text, records);
    return this.events.push(records);
  }

  pushBytes(bytes: Uint8Array): OperationEvent[] {
    const records: HistoryRecord[] = [];
    for (let start = 0; start < bytes.length; ) {
      const newline = bytes.indexOf(NEWLINE, start);
      const line = newline < 0 || this.syntax === 'json' ? undefined : this.splitter.nextLine;
      const record = line === undefined ? undefined : this.scanner.scan(bytes, start, newline, line);
      if (record !== undefined) {
        this.splitter.skipLine(newline - start);
        records.push(this.among === undefined ? record : { ...record, place: { ...record.place, file: this.among } });
        start = newline + 1;
        continue;
      }
      // Pass only this line to the general parser if the fast scanner may handle the next one; otherwise pass all the
      // rest.
      const end = line === undefined ? bytes.length : newline + 1;
      this.read(this.decoder.decode(bytes.subarray(start, end)), records);
      start = end;
    }
    return this.events.push(records);
  }

  private read(text: string, records: HistoryRecord[]): void {
    for (const form of this.splitter.push(text)) {
      const value = readValue(this.file, form, this.syntax);
      if (value === undefined) continue;
      const { line, column } = form;
      const record = this.reader.read(value, { line, column, ...(this.among !== undefined && { file: this.among }) });
      if (typeof record === 'string') {
        throw malformedAt(
          this.file,
          form,
          `${record}: ${excerpt(form.text)}`,
          'Correct or remove the record, then check again.',
        );
      }
      records.push(record);
    }
  }

  nextFile(file: string, key?: string): void {
    this.events.keyOfFile = key;
    this.cut.push(...cutOffNotes(this.splitter));
    this.splitter = new FormSplitter(file, this.syntax);
    this.file = file;
    this.among = file;
  }

  finish(): OperationEvent[] {
    this.cut.push(...cutOffNotes(this.splitter));
    return this.events.finish();
  }

  get isUntimed(): boolean {
    return this.events.isUntimed;
  }

  get unordered(): UnorderedHistory | undefined {
    return this.events.unordered;
  }

  openConventions(): OpenConvention[] {
    return this.events.conventions.list();
  }

  notes(): string[] {
    return [...this.cut, ...this.reader.notes(), ...this.events.notes()];
  }
}

/** Remarks about a file that ends too early. */
export function cutOffNotes(splitter: FormSplitter): string[] {
  const { cutOff, unclosed } = splitter.finish();
  if (cutOff) return [`skipped the last record, in line ${cutOff.line}: it is cut off`];
  return unclosed ? ['the bracket around all operations is not closed: the file may be cut off'] : [];
}

/**
 * Reads the value of a record. Undefined for a form that EDN skips, such as `#_ {…}`.
 *
 * @throws AssayError `bad-file`, naming the place
 */
export function readValue(file: string, form: RecordText, syntax: Syntax): Value | undefined {
  try {
    return syntax === 'edn' ? readForm(form.text, 'edn') : parseJson(form.text);
  } catch (error) {
    const offset =
      error instanceof FormError ? error.offset : Number(/position (\d+)/.exec(messageOf(error))?.[1] ?? 0);
    throw malformedAt(
      file,
      placeWithin(form, offset),
      `${messageOf(error)}: ${excerpt(form.text)}`,
      `Is this ${syntax === 'edn' ? 'EDN' : 'JSON'}? Correct or remove the operation, then check again.`,
    );
  }
}

function placeWithin({ text, line, column }: RecordText, offset: number): FilePosition {
  const before = text.slice(0, offset).split('\n');
  const last = before.at(-1) ?? '';
  return before.length === 1
    ? { line, column: column + last.length }
    : { line: line + before.length - 1, column: last.length + 1 };
}

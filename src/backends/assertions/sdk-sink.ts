import { tryOrUndefined } from '../../core/kernel/thrown.js';
import type { Micros } from '../../core/kernel/units.js';
import type { MachineId } from '../../core/ports/programs.js';
import { messageOfLine, type SdkListener } from './messages.js';

const MOST_LINE_BYTES = 4 * 2 ** 20;
const SHOWN_BYTES = 200;
const NO_END = 'has no end';
/** Begins the outermost key of each line of an SDK. */
const SDK_KEY = '"antithesis_';
const [LF, CLOSING_BRACE] = [0x0a, 0x7d];

/** A line whose end has not come yet. */
interface Begun {
  /** The offset at which its writer goes on. */
  readonly offset: number | undefined;
  /** Undefined if the line is too long. */
  readonly bytes: Buffer | undefined;
}

/**
 * Receives what a machine writes to one of its files for assertions.
 *
 * Several processes may write at once, each line in pieces. Each keeps its own offset, and that tells their pieces apart.
 */
export class SdkSink {
  private readonly begun: Begun[] = [];

  constructor(
    private readonly listener: SdkListener,
    private readonly machine: MachineId,
  ) {}

  /** @param offset where the process has written the bytes. Leave it out if the file is read from start to end. */
  write(bytes: Uint8Array, timeUs: Micros, offset?: number): void {
    const at = this.begun.findIndex((each) => each.offset === offset);
    const [earlier] = at < 0 ? [] : this.begun.splice(at, 1);
    const next = offset === undefined ? undefined : offset + bytes.length;
    let rest = Buffer.concat([earlier?.bytes ?? Buffer.alloc(0), bytes]);
    let isSkipped = earlier !== undefined && earlier.bytes === undefined;
    for (let end = rest.indexOf(LF); end >= 0; end = rest.indexOf(LF)) {
      if (!isSkipped) this.readLine(rest.subarray(0, end), timeUs);
      isSkipped = false;
      rest = rest.subarray(end + 1);
    }
    if (!isSkipped && rest.length > MOST_LINE_BYTES) {
      this.reject(rest, timeUs, `has more than ${MOST_LINE_BYTES / 2 ** 20} MiB`);
      isSkipped = true;
    }
    // A buffer may hold the newline back for ever, so a whole object counts without it.
    const isDone = rest.length === 0 || (!isSkipped && rest.at(-1) === CLOSING_BRACE && this.read(rest, timeUs));
    if (isSkipped || !isDone) this.begun.push({ offset: next, bytes: isSkipped ? undefined : rest });
  }

  /** Call it when nothing writes to the file any more. */
  end(timeUs: Micros): void {
    for (const { bytes } of this.begun.splice(0)) if (bytes) this.readLine(bytes, timeUs, NO_END);
  }

  private readLine(bytes: Buffer, timeUs: Micros, why = 'is not JSON'): void {
    if (!this.read(bytes, timeUs)) this.reject(bytes, timeUs, why);
  }

  /** False if the bytes are not JSON. */
  private read(bytes: Buffer, timeUs: Micros): boolean {
    // A real file has zeros where another process has truncated it.
    const line = bytes.toString().replaceAll('\0', '').trim();
    if (line === '') return true;
    const json: unknown =
      tryOrUndefined(() => JSON.parse(line)) ?? tryOrUndefined(() => JSON.parse(withNumbersQuoted(line)));
    if (json !== undefined) this.listener(timeUs, this.machine, messageOfLine(json, line.slice(0, SHOWN_BYTES)));
    return json !== undefined;
  }

  private reject(bytes: Buffer, timeUs: Micros, why: string): void {
    const line = bytes.toString('utf8', 0, SHOWN_BYTES);
    // If a kill has cut a line short, the next process continues it with a line of its own.
    const isWhole = why !== NO_END && bytes.indexOf(SDK_KEY) === bytes.lastIndexOf(SDK_KEY);
    const isAssertion = isWhole && /^\s*\{\s*"antithesis_assert"/.test(line);
    this.listener(timeUs, this.machine, { kind: 'unreadable', why, line, isAssertion });
  }
}

/** Python and C++ write numbers that JSON lacks. */
function withNumbersQuoted(text: string): string {
  return text.replace(/"(?:[^"\\]|\\.)*"|-?\b(?:NaN|nan|Infinity|inf)\b/g, (word) =>
    word.startsWith('"') ? word : `"${word}"`,
  );
}

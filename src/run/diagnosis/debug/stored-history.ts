import { existsSync } from 'node:fs';
import { decodeEvent, eventBytes } from '../../../core/history/codec.js';
import type { CrashEvent, RunEvent } from '../../../core/history/events.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import type { Micros } from '../../../core/kernel/units.js';
import { readBytes } from '../../../core/reading/read-bytes.js';
import { recordedFile } from '../../../core/reading/recorded-file.js';
import { readLivenessEvents } from '../../../results/store/liveness-file.js';
import { HISTORY_FILE, type RunFolder } from '../../../results/store/results.js';
import { haveSameFields, structuredFieldsOf } from '../../record/event-fields.js';
import type { DebugTool } from './debug-tool.js';

const NEWLINE = 0x0a;
const CRASH = '"kind":"crash"';

/** The history of a stored run. It stays undecoded: decoding a long one would take longer than a replay of its start. */
export class StoredHistory {
  private constructor(
    private readonly folder: RunFolder,
    private readonly bytes: Buffer,
  ) {}

  /** Undefined if the folder has none. */
  static async read(folder: RunFolder): Promise<StoredHistory | undefined> {
    const file = recordedFile(folder.file(HISTORY_FILE));
    if (!existsSync(file)) return undefined;
    const pieces: Buffer[] = [];
    for await (const piece of readBytes(file)) pieces.push(Buffer.from(piece));
    return new StoredHistory(folder, Buffer.concat(pieces));
  }

  equals(other: StoredHistory): boolean {
    return this.bytes.equals(other.bytes);
  }

  /** With those of the last phase. */
  async crashes(): Promise<CrashEvent[]> {
    const { bytes, folder } = this;
    const events: { readonly kind: string }[] = [];
    for (let at = bytes.indexOf(CRASH); at >= 0; at = bytes.indexOf(CRASH, at + 1)) {
      const line = bytes.toString('utf8', bytes.lastIndexOf(NEWLINE, at) + 1, bytes.indexOf(NEWLINE, at));
      if (line !== '') events.push(this.decode(line));
    }
    events.push(...(await readLivenessEvents(folder.path)));
    return events.filter((event): event is CrashEvent => event.kind === 'crash');
  }

  /** A look that tells, at the moment or else at the end, if the replay has had other events, and since when. */
  comparing(onDifference: (sinceUs: Micros) => void): DebugTool {
    const { bytes } = this;
    let offset = 0;
    let isTold = false;
    let sinceUs: Micros | undefined;
    const onEvent = (event: RunEvent): void => {
      if (event.kind === 'trace' || sinceUs !== undefined || !structuredFieldsOf(event)) return;
      const line = eventBytes(event);
      for (;;) {
        const [start, end] = [offset, bytes.indexOf(NEWLINE, offset)];
        // The history of an interrupted run ends early.
        if (end < 0) return;
        offset = end + 1;
        if (bytes.compare(line, 0, line.length, start, end) === 0) return;
        const stored = tryOrUndefined(() => this.decode(bytes.toString('utf8', start, end)));
        if (stored && !structuredFieldsOf(stored)) continue;
        if (!stored || !haveSameFields(stored, event)) sinceUs = event.timeUs;
        return;
      }
    };
    const tell = (): void => {
      if (!isTold && sinceUs !== undefined) onDifference(sinceUs);
      isTold = true;
    };
    return {
      listeners: { onEvent },
      onStart() {
        [offset, sinceUs] = [0, undefined];
      },
      atMoment: tell,
      onEnd: tell,
    };
  }

  private decode(line: string): RunEvent {
    return decodeEvent(line, { file: this.folder.file(HISTORY_FILE), line: 0 });
  }
}

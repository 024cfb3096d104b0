import type { Micros, Wires } from 'assay/plugin';
import type { TrackedMessage } from './message.js';
import type { Observer } from './observer.js';

/** The file in the run's folder. */
export const JOURNAL_FILE = 'messages.ndjson';

/** The journal stops after this many characters. Otherwise a run with 10,000 messages a second would fill the disk. */
const MAX_SIZE = 32 * 2 ** 20;

/**
 * Saves the run's messages: a line when one is sent, and a short one whenever it arrives. A twin is named
 * as `writer` or `reader`.
 */
export class Journal implements Observer {
  private size = 0;

  constructor(private readonly wires: Pick<Wires, 'save' | 'note'>) {}

  sent(timeUs: Micros, { id, writer, src, dest, body }: TrackedMessage): void {
    if (this.size > MAX_SIZE) return;
    const fields = { timeUs, event: 'send', id, ...(writer !== src && { writer }), src, dest };
    try {
      this.save(JSON.stringify({ ...fields, body }));
    } catch {
      // Save it without the body: a message between nodes may be nested too deeply for `stringify`.
      this.save(JSON.stringify(fields));
    }
  }

  delivered(timeUs: Micros, { id, dest }: TrackedMessage, reader = dest): void {
    if (this.size > MAX_SIZE) return;
    this.save(`{"timeUs":${timeUs},"event":"receive","id":${id}${reader === dest ? '' : `,"reader":"${reader}"`}}`);
  }

  private save(line: string): void {
    this.size += line.length + 1;
    if (this.size <= MAX_SIZE) this.wires.save(JOURNAL_FILE, line);
    else this.wires.note(`${JOURNAL_FILE} ends here, at ${MAX_SIZE / 2 ** 20} MiB; later messages are still checked`);
  }
}

import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventBytes } from '../../core/history/codec.js';
import type { RunEvent } from '../../core/history/events.js';
import { HISTORY_FILE, LineWriter, RunFolder, TRACE_FILE } from '../../results/store/results.js';
import { eventWithoutSecrets } from './secrets.js';

/** This many events take about 50 MB. Few runs of a hunt have more. */
const MOST_IN_MEMORY = 200_000;

/**
 * Buffers the events of a run that may never get a folder. Serializing them is costly, so only a long run spills to
 * temporary files.
 */
export class EventBuffer implements Disposable {
  private events: RunEvent[] = [];
  private overflow: RunFolder | undefined;

  /** @param hasOwnSteps whether the nodes' steps are those of a user's specification */
  constructor(
    private readonly mostInMemory = MOST_IN_MEMORY,
    private readonly hasOwnSteps = false,
  ) {}

  add(event: RunEvent): void {
    if (this.events.push(event) < this.mostInMemory) return;
    this.overflow ??= new RunFolder(mkdtempSync(join(tmpdir(), 'assay-events-')));
    this.appendTo(this.overflow);
  }

  /** Replaces the folder's history and trace. May be called once only. */
  moveTo(folder: RunFolder): void {
    for (const name of [HISTORY_FILE, TRACE_FILE]) {
      folder.remove(name);
      if (this.overflow) copyFileSync(this.overflow.file(name), folder.file(name));
    }
    this.appendTo(folder);
  }

  [Symbol.dispose](): void {
    if (this.overflow) rmSync(this.overflow.path, { recursive: true, force: true });
  }

  private appendTo(folder: RunFolder): void {
    const history = new LineWriter(folder.file(HISTORY_FILE), 'buffered');
    const trace = new LineWriter(folder.file(TRACE_FILE), 'buffered');
    try {
      for (const event of this.events.splice(0)) {
        (event.kind === 'trace' ? trace : history).write(eventBytes(eventWithoutSecrets(event), this.hasOwnSteps));
      }
    } finally {
      history.close();
      trace.close();
    }
  }
}

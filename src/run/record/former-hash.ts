// Older versions of Assay hashed the text of events too. A replay of such a run computes that hash with the text of the
// stored history, so that it still matches after the text has been reworded.

import { eventBytes } from '../../core/history/codec.js';
import type { RunEvent } from '../../core/history/events.js';
import { areMembers } from '../../core/history/reported-members.js';
import { AssayError } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { Micros } from '../../core/kernel/units.js';
import { isTwin } from '../../core/ports/traitors.js';
import { recordedFile } from '../../core/reading/recorded-file.js';
import { readEvents } from '../../results/store/event-reader.js';
import { HISTORY_FILE, type RunFolder } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { structuredFieldsOf } from './event-fields.js';
import { StreamHash } from './stream-hash.js';

/** The last revision in which a run's hash could include text. */
const LAST_REVISION = 22;

/** The hash of a stored run that includes text, and what it takes to tell whether a replay has the same events. */
export interface FormerHash {
  readonly streamHash: string;
  /** Known if the run is itself a replay. */
  readonly fieldsHash?: string | undefined;
  /** Otherwise: the run's events that have text. Absent if its history is lost. */
  readonly texts?: readonly RunEvent[] | undefined;
}

/** Undefined if the run has no hash, or one of structured fields. */
export async function readFormerHash(record: RunRecord, folder: RunFolder): Promise<FormerHash | undefined> {
  const { streamHash, fieldsHash, revision = 1 } = record;
  if (streamHash === undefined) return undefined;
  if (fieldsHash !== undefined) return { streamHash, fieldsHash };
  if (revision > LAST_REVISION) return undefined;
  const texts: RunEvent[] = [];
  try {
    for await (const event of readEvents(recordedFile(folder.file(HISTORY_FILE))))
      if (structuredFieldsOf(event) !== event) texts.push(event);
  } catch (error) {
    if (error instanceof AssayError) return { streamHash };
    throw error;
  }
  return { streamHash, texts };
}

/** Compares the events of a replay with a {@link FormerHash}. */
export class FormerHashMatcher {
  private readonly hash = new StreamHash();
  private readonly texts = new Map<string, RunEvent[]>();
  private hasEnded = false;

  constructor(
    private readonly former: FormerHash,
    private readonly hasOwnSteps = false,
  ) {
    for (const event of former.texts ?? []) getOrAdd(this.texts, keyOf(event), () => []).push(event);
  }

  add(event: RunEvent): void {
    if (this.hasEnded || this.former.fieldsHash !== undefined) return;
    const stored = this.withStoredText(event);
    const hashed = stored && this.asHashed(stored);
    if (hashed) this.hash.add(eventBytes(hashed, this.hasOwnSteps));
  }

  /** Ends the hash as if the run ended now. Older versions gave up their final reads at this point. */
  end(timeUs: Micros): void {
    this.add({ kind: 'phase', timeUs, phase: 'end' });
    this.hasEnded = true;
  }

  /** The stored hash, if the replay has had the same events. May be called once only. */
  match(fieldsHash: string, systemCalls: string): string | undefined {
    const { former } = this;
    const isSame = former.fieldsHash === fieldsHash || this.hash.digest(systemCalls) === former.streamHash;
    return isSame ? former.streamHash : undefined;
  }

  /** Undefined for a note that the stored run did not have. */
  private withStoredText(event: RunEvent): RunEvent | undefined {
    const fields = structuredFieldsOf(event);
    if (fields === event || !this.former.texts) return event;
    return this.texts.get(keyOf(event))?.shift() ?? (fields && event);
  }

  /** The event without what that hash left out. */
  private asHashed(event: RunEvent): RunEvent | undefined {
    if (event.kind === 'trace') return event.name === 'UseConfiguration' && !this.hasOwnSteps ? undefined : event;
    if (event.kind === 'note' && (event.excuse ?? event.crash) !== undefined)
      return isTwin(event.crash?.node ?? '') ? undefined : { kind: 'note', timeUs: event.timeUs, text: event.text };
    if (event.kind !== 'status' || !areMembers(event.status.members)) return event;
    const { members: _, ...status } = event.status;
    return { ...event, status };
  }
}

/** Notes go by their time alone, because the oldest histories lack their other fields. */
function keyOf(event: RunEvent): string {
  return JSON.stringify(event.kind === 'note' ? event.timeUs : structuredFieldsOf(event));
}

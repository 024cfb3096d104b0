import type { PartialTraceEvent } from '../../../core/history/raft/schema.js';
import { getOrAdd } from '../../../core/kernel/maps.js';

interface Shape {
  times: number;
  /** How often each field occurred. */
  readonly fields: Map<string, number>;
}

/**
 * Tracks which fields occur in each part of a trace. A part is a step (`Append`), a message (`Send RequestVote`,
 * `Receive RequestVote`) or an `entry`.
 */
export class RecordedFields {
  private readonly shapes = new Map<string, Shape>();

  note(event: PartialTraceEvent): void {
    if (event.name === 'Send' || event.name === 'Receive') {
      const { message } = event;
      // Count the field that this response does not need as present: an acceptance needs only `matchIndex`, and a
      // rejection only `prevLogIndex`.
      const success = message.type === 'AppendEntriesResponse' ? message.success : undefined;
      const needless = success !== undefined && { [success ? 'prevLogIndex' : 'matchIndex']: 0 };
      this.add(`${event.name} ${message.type}`, { ...message, ...needless });
      if (message.type === 'AppendEntries') this.addEntries(message.entries);
      return;
    }
    this.add(event.name, event);
    if ('entries' in event) this.addEntries(event.entries);
    if ('log' in event) this.addEntries(event.log);
  }

  /** Whether the part occurs, and always with these fields. */
  has(part: string, ...fields: readonly string[]): boolean {
    return this.shapes.has(part) && fields.every((field) => !this.lacks(part, field));
  }

  /** Whether the part occurs, but never with this field. */
  omits(part: string, field: string): boolean {
    return this.shapes.get(part)?.fields.has(field) === false;
  }

  /** Whether the part occurs at least once without this field. */
  lacks(part: string, field: string): boolean {
    const shape = this.shapes.get(part);
    return shape !== undefined && (shape.fields.get(field) ?? 0) < shape.times;
  }

  /** The types and fields of received messages that occur in no sent one: `Send RequestVote`, `Send RequestVote.term`. */
  unsent(): string[] {
    return [...this.shapes].flatMap(([part, { fields }]) => {
      const name = part.replace(/^Receive /, 'Send ');
      const sent = this.shapes.get(name);
      return sent
        ? [...fields.keys()].filter((field) => !sent.fields.has(field)).map((field) => `${name}.${field}`)
        : [name];
    });
  }

  private addEntries(entries: readonly object[] = []): void {
    for (const entry of entries) this.add('entry', entry);
  }

  private add(part: string, value: object): void {
    const shape = getOrAdd(this.shapes, part, () => ({ times: 0, fields: new Map() }));
    shape.times++;
    for (const [field, content] of Object.entries(value)) {
      if (content !== undefined) shape.fields.set(field, (shape.fields.get(field) ?? 0) + 1);
    }
  }
}

import type { PartialMessage } from 'assay/plugin';
import { isObject } from '../../maelstrom/lines.js';
import { type FieldFinder, type Fields, inspected, UnreadableMessage, wholeNumberIn } from './fields.js';
import type { IndexConverter } from './indexes.js';
import type { FieldOf, SnapshotKind } from './mapping.js';

/** Translates the messages of a snapshot's transfer. A field that is not certain stays absent. */
export class SnapshotMessages {
  constructor(
    private readonly names: FieldFinder,
    private readonly indexes: IndexConverter,
  ) {}

  /** A snapshot without further entries explains an acknowledgement only up to its own end. */
  request(fields: Fields, term: number): Extract<PartialMessage, { type: 'InstallSnapshot' }> {
    const type = 'InstallSnapshot';
    const hasEntries = [...fields.values()].some((value) => Array.isArray(value) && value.some(isObject));
    const lastIncludedIndex = hasEntries ? undefined : this.index(fields, type);
    if (lastIncludedIndex === undefined) return { type, term };
    const lastIncludedTerm = this.number(fields, type, 'lastIncludedTerm');
    return { type, term, lastIncludedIndex, ...(lastIncludedTerm && lastIncludedTerm > 0 && { lastIncludedTerm }) };
  }

  /** @throws UnreadableMessage */
  response(fields: Fields, term: number): PartialMessage {
    const type = 'InstallSnapshotResponse';
    const [name] = this.names.mapping[type]?.installed ?? [];
    // Many encodings omit a flag that is false.
    const flag = this.names.get(fields, type, 'installed') ?? false;
    if (typeof flag !== 'boolean' && flag !== 0 && flag !== 1)
      throw new UnreadableMessage(
        `its \`${name}\` is ${inspected(flag)}, not true or false; name the value that agrees, as in '${name}=ok'`,
      );
    const lastIncludedIndex = this.index(fields, type);
    return { type, term, ...(lastIncludedIndex && { lastIncludedIndex }), ...(name && { installed: Boolean(flag) }) };
  }

  /** The term, if the mapping gives the snapshot's messages a field of their own for it. */
  term(fields: Fields): number | undefined {
    return this.number(fields, 'InstallSnapshot', 'term') ?? this.number(fields, 'InstallSnapshotResponse', 'term');
  }

  private index(fields: Fields, kind: SnapshotKind): number | undefined {
    const index = (this.number(fields, kind, 'lastIncludedIndex') ?? Number.NaN) + this.indexes.shift;
    return index > 0 ? index : undefined;
  }

  private number<Kind extends SnapshotKind>(fields: Fields, kind: Kind, field: FieldOf<Kind>): number | undefined {
    const value = wholeNumberIn(this.names.get(fields, kind, field));
    return Number.isSafeInteger(value) ? (value as number) : undefined;
  }
}

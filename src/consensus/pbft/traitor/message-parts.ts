import type { Random } from '../../../core/kernel/random.js';
import type { PbftMessage } from '../messages.js';

/** A message, or an object inside one. */
export type Fields = Readonly<Record<string, unknown>>;

/** Number of messages of each type that are remembered. */
const REMEMBERED = 16;
/** Number of random descents into remembered messages when searching for a replacement part. */
const SEARCHES = 24;

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** All fields except the type and the authentication. */
export function contentFields(part: Fields): string[] {
  return Object.keys(part).filter((field) => field !== 'type' && field !== 'auth');
}

/** The latest messages that a traitor has sent or received, from which it takes the parts of its lies. */
export class RecentMessages {
  private readonly byType = new Map<PbftMessage['type'], PbftMessage[]>();

  constructor(private readonly random: Random) {}

  remember(message: PbftMessage): void {
    const known = this.byType.get(message.type) ?? [];
    if (known.includes(message)) return;
    this.byType.set(message.type, [...known.slice(1 - REMEMBERED), message]);
  }

  /** The remembered messages of a type, oldest first. */
  all<Type extends PbftMessage['type']>(type: Type): readonly Extract<PbftMessage, { type: Type }>[] {
    return (this.byType.get(type) ?? []) as Extract<PbftMessage, { type: Type }>[];
  }

  /** A random message. Rare types are as likely as frequent ones. */
  any(): PbftMessage | undefined {
    return this.byType.size === 0 ? undefined : this.random.pick(this.random.pick([...this.byType.values()]));
  }

  /**
   * Finds a replacement for `part`, which is in `field` of a message of type `within`. Prefers one by the same author:
   * otherwise a certificate could get two statements by one author, and be rejected for that reason instead.
   */
  like(part: unknown, field: string, within: PbftMessage['type']): unknown {
    const kind = kindOf(part, field);
    const found: unknown[] = [];
    for (let search = 0; search < SEARCHES; search++) {
      const similar = this.all(within);
      const message = similar.length > 0 && this.random.chance(0.5) ? this.random.pick(similar) : this.any();
      const other = this.find(message, '', kind);
      if (other !== undefined && other !== part) found.push(other);
    }
    return found.find((other) => authorOf(other) === authorOf(part)) ?? found[0];
  }

  private find(value: unknown, field: string, kind: string): unknown {
    if (kindOf(value, field) === kind) return value;
    if (Array.isArray(value)) return value.length === 0 ? undefined : this.find(this.random.pick(value), field, kind);
    if (!isFields(value)) return undefined;
    const fields = contentFields(value).filter((each) => each !== 'operation');
    const inner = fields.filter((each) => typeof value[each] === 'object');
    const next =
      fields.find((each) => kindOf(value[each], each) === kind) ?? (inner.length > 0 && this.random.pick(inner));
    return next ? this.find(value[next], next, kind) : undefined;
  }
}

/** Classifies a part of a message. Parts of the same kind can replace each other, and the message stays well-formed. */
function kindOf(value: unknown, field: string): string {
  if (isFields(value)) return `${value.type} ${contentFields(value).sort().join(' ')}`;
  return `${Array.isArray(value) ? 'list' : typeof value} ${field}`;
}

function authorOf(part: unknown): unknown {
  return isFields(part) ? part.replica : undefined;
}

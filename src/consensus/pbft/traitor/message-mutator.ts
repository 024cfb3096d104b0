import type { Operation } from '../../../core/history/events.js';
import type { NewView, PbftMessage, ViewChange } from '../messages.js';
import { contentFields, type Fields, isFields, type RecentMessages } from './message-parts.js';
import type { MessageRepairer } from './message-repairer.js';
import { tamperedOperation } from './tamper-request.js';
import type { TraitorTools } from './tools.js';

/** How many times more likely a list or object is to be picked for a change than a scalar field beside it. */
const DEPTH_WEIGHT = 2;
/** Fraction of the changes to a list or object that affect it as a whole instead of a part inside it. */
const WHOLE = 0.35;
/**
 * Probability that a change to a scalar field is repeated in the nested parts that hold the same value, such as a
 * sequence number and its copies in the proof.
 */
const THROUGHOUT = 0.3;
/** Fraction of the changes inside a list that pick the traitor's own statement, which it can sign again. */
const OWN = 0.7;

/** What one change may do. */
interface Scope {
  /** The type of the message. */
  readonly type: PbftMessage['type'];
  /** Fraction of the changes to a list or object that affect it as a whole. */
  readonly wholes: number;
}

/**
 * Makes one small change to a message, at any depth: the small-scope mutations of ByzzFuzz (Winter et al., "Randomized
 * Testing of Byzantine Fault Tolerant Algorithms", OOPSLA 2023). The enclosing parts are made consistent again, so that
 * usually only one of the receiver's checks can reject the lie.
 */
export class MessageMutator {
  constructor(
    private readonly tools: TraitorTools,
    private readonly parts: RecentMessages,
    private readonly fixer: MessageRepairer,
  ) {}

  /** Returns a mutated copy. It may still be valid, because some changes break no rule. */
  of(message: PbftMessage): PbftMessage {
    const fields = message as unknown as Fields;
    // Never change `replica` here: forging the sender is left to the behaviour `forged-sender`.
    const changeable = contentFields(fields).filter((field) => field !== 'replica');
    return this.inFields(fields, changeable, { type: message.type, wholes: WHOLE }) as unknown as PbftMessage;
  }

  /**
   * Changes one scalar field in the message's evidence. That rarely leaves the message valid, whereas omitting
   * something often does.
   */
  ofEvidence(message: ViewChange | NewView): PbftMessage {
    const fields = message as unknown as Fields;
    const evidence = contentFields(fields).filter((field) => field === 'stable' || hasParts(fields[field]));
    if (evidence.length === 0) return message;
    return this.inFields(fields, evidence, { type: message.type, wholes: 0 }) as unknown as PbftMessage;
  }

  private inFields(part: Fields, fields: readonly string[], scope: Scope): Fields {
    const { random } = this.tools;
    const field = random.pick(
      fields.flatMap((each) => new Array<string>(hasParts(part[each]) ? DEPTH_WEIGHT : 1).fill(each)),
    );
    const before = part[field];
    const after = this.changed(before, field, scope);
    const isRepeated = typeof before !== 'object' && field !== 'replica' && random.chance(THROUGHOUT);
    const rest = isRepeated ? this.replacedInside(part, meaningOf(field), before, after) : part;
    return this.fixer.fix({ ...rest, [field]: after }, field);
  }

  private changed(value: unknown, field: string, scope: Scope): unknown {
    const { random, id, context } = this.tools;
    if (field === 'operation') return tamperedOperation(value as Operation);
    if (field === 'replica') return value !== id && random.chance(OWN) ? id : random.pick(context.nodes);
    if (typeof value === 'boolean') return !value;
    if (typeof value === 'number') return this.nearby(value, field);
    if (typeof value === 'string') return this.otherText(value, field, scope);
    if (Array.isArray(value)) return this.inList(value, field, scope);
    if (!isFields(value)) return value;
    const other = random.chance(scope.wholes) ? this.parts.like(value, field, scope.type) : undefined;
    return other ?? this.inFields(value, contentFields(value), scope);
  }

  /**
   * Usually `value` ± 1. Otherwise it moves a view by one full rotation of primaries, and another number by a
   * checkpoint interval or a log window.
   */
  private nearby(value: number, field: string): number {
    const { random, context, options } = this.tools;
    const far = field === 'view' ? context.nodes.length : random.pick([options.checkpointInterval, options.logWindow]);
    const distance = field === 'timestamp' || random.chance(0.8) ? 1 : far;
    return value >= distance && random.chance(0.5) ? value - distance : value + distance;
  }

  private otherText(text: string, field: string, scope: Scope): unknown {
    const { random } = this.tools;
    const other = random.chance(0.7) ? this.parts.like(text, field, scope.type) : undefined;
    if (other !== undefined) return other;
    // Change only one digit of a state, so that it can still be decoded.
    return field === 'data'
      ? text.replace(/\d(?=\D*$)/, (digit) => (digit === '1' ? '2' : '1'))
      : this.tools.falseDigest(text);
  }

  private inList(list: readonly unknown[], field: string, scope: Scope): unknown {
    const { random, id } = this.tools;
    const otherList = () => (this.parts.like(list, field, scope.type) ?? []) as readonly unknown[];
    if (list.length === 0) return otherList();
    const own = list.findIndex((each) => isFields(each) && each.replica === id);
    const isOwnOnly = own >= 0 && own === list.findLastIndex((each) => isFields(each) && each.replica === id);
    const anyIndex = () => random.pick([0, list.length - 1, random.int(0, list.length - 1)]);
    if (!random.chance(scope.wholes)) {
      const index = isOwnOnly && random.chance(OWN) ? own : anyIndex();
      return list.with(index, this.changed(list[index], field, scope));
    }
    const index = anyIndex();
    return random.pick([
      () => list.toSpliced(index, 1),
      () => list.toSpliced(index, 0, list[index]),
      () => list.with((index + 1) % list.length, list[index]),
      () => [...list, ...otherList().slice(-1)],
      () => list.toReversed(),
      () => [],
      otherList,
    ])();
  }

  /** Replaces a value everywhere inside `part`, so that only other replicas' signatures contradict the new value. */
  private replacedInside(part: Fields, meaning: string, before: unknown, after: unknown): Fields {
    const replaced = (value: unknown): unknown => {
      if (Array.isArray(value)) return value.map(replaced);
      if (!isFields(value)) return value;
      const field = Object.keys(value).find((each) => meaningOf(each) === meaning && value[each] === before);
      if (field === undefined && 'auth' in value) return value;
      const inside = this.replacedInside(value, meaning, before, after);
      return field === undefined ? inside : this.fixer.fix({ ...inside, [field]: after }, field);
    };
    const inner = contentFields(part).filter((field) => field !== 'operation' && hasParts(part[field]));
    return { ...part, ...Object.fromEntries(inner.map((field) => [field, replaced(part[field])])) };
  }
}

function hasParts(value: unknown): boolean {
  return Array.isArray(value) ? value.length > 0 : isFields(value);
}

/**
 * Gives fields with the same meaning one name: a VIEW-CHANGE's `stable` is the `sequence` of the CHECKPOINTs that prove
 * it.
 */
function meaningOf(field: string): string {
  return field === 'stable' ? 'sequence' : field;
}

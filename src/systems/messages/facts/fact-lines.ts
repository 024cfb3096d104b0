// Applies an adapter's `facts` to a message, and checks what they return: a wrong field must not become a false alarm.
import { z } from 'zod';
import type { NamedMessage } from '../../../core/contracts/peer-messages.js';
import type { FactLines, LineContext, QuorumFacts } from '../../../core/contracts/quorum-facts.js';
import { messageOf } from '../../../core/kernel/errors.js';
import { digestOf } from '../../decoders/digest.js';
import { FULL_TYPE, isRecord } from '../../decoders/named.js';
import { UnreadableTraffic } from '../peer-reader.js';
import { inspected, wholeNumberIn } from '../raft/fields.js';

const WHOLE = 'must be a whole number below 2^53';
const whole = z.preprocess(wholeNumberIn, z.int(WHOLE));
const part = z.preprocess(wholeNumberIn, z.union([z.int(), z.string()], `${WHOLE}, or a text`));
const epoch = z.union([whole, z.array(part).min(1)], `${WHOLE}, or a list of such numbers and texts`);
const value = z.custom((given) => given !== undefined, 'must be a value, or null for a no-op').transform(digestOfValue);
const flag = z.boolean('must be true or false').optional();
const SLOTS = 'must have either `slot` or `upTo`';
const slots = { slot: whole.optional(), upTo: whole.optional() };
const hasOne = ({ slot, upTo }: { slot?: unknown; upTo?: unknown }): boolean =>
  (slot === undefined) !== (upTo === undefined);
const NEED_EPOCH = ['asked', 'promised', 'refused', 'led', 'entries', 'proposed', 'accepted'] as const;

const factsSchema = z
  .strictObject({
    epoch: epoch.optional(),
    instance: part.exactOptional(),
    asked: flag,
    fromSlot: whole.optional(),
    promised: flag,
    lastPromise: epoch.optional(),
    entries: z.array(z.strictObject({ slot: whole, epoch })).optional(),
    log: z.strictObject({ epoch, upTo: whole }).optional(),
    refused: flag,
    led: flag,
    proposed: z
      .strictObject({ slot: whole.exactOptional(), values: z.array(value), after: whole.optional() })
      .optional(),
    inherited: whole.optional(),
    accepted: z.strictObject(slots).refine(hasOne, SLOTS).optional(),
    committed: z
      .strictObject({ ...slots, value: value.exactOptional() })
      .refine(hasOne, SLOTS)
      .optional(),
    voters: whole.optional(),
    isGuess: flag,
  })
  .refine((facts) => facts.epoch !== undefined || !NEED_EPOCH.some((name) => facts[name]), {
    path: ['epoch'],
    error: 'is missing',
  });

function ownTypeOf(body: NamedMessage['body']): string {
  return String(Reflect.get(body, FULL_TYPE) ?? body.type ?? 'no type');
}

/** An answer without a type of its own is named after its request: `Paxos.Prepare/answer`. */
export function typeOf(body: NamedMessage['body'], request: NamedMessage['body'] | undefined): string {
  return request && body.type === undefined ? `${request.type ?? ownTypeOf(request)}/answer` : ownTypeOf(body);
}

/** The keys of the lines that fit a type, the best first: for `/peer/Accept`, that whole text, `peer/Accept`, `Accept` and `peer`. */
export function keysOf(type: string): string[] {
  const names = type.split('/');
  const endings = names.map((_, at) => names.slice(at).join('/'));
  return names.at(-1) === 'answer' ? endings.slice(0, -1) : [...endings, ...names.toReversed()];
}

/**
 * Undefined if no line knows the message.
 *
 * @throws UnreadableTraffic if its line throws, or returns something else than facts
 */
export function factsOf(
  lines: FactLines,
  type: string,
  body: NamedMessage['body'],
  context: LineContext,
): QuorumFacts<number>[] | undefined {
  // An answer in a wrapper such as `Reply` goes by that name too.
  const key = [...keysOf(type), ...(FULL_TYPE in body ? [ownTypeOf(body)] : [])].find((each) =>
    Object.hasOwn(lines, each),
  );
  // A call that has failed says nothing.
  if (key === undefined) return type === 'error' ? [] : undefined;
  const refusal = (why: string): Error =>
    new UnreadableTraffic(
      `the line \`${key}\` of \`facts\` ${why}. The message has the fields ${Object.keys(body).join(', ')}`,
      { isWhole: true },
    );
  let given: unknown;
  try {
    given = lines[key]?.(body, context);
  } catch (error) {
    throw refusal(`threw "${messageOf(error)}"`);
  }
  if (given === undefined) return undefined;
  return [given].flat().map((each: unknown) => {
    const { data, error } = factsSchema.safeParse(each);
    if (data) return data as QuorumFacts<number>;
    const [{ path = [], message = '' } = {}] = error.issues;
    const wrong = path.reduce((outer: unknown, name) => Object(outer)[name], each);
    throw refusal(
      path.length > 0
        ? `returned ${inspected(wrong)} as \`${path.join('.')}\` (${message})`
        : `returned no facts (${message})`,
    );
  });
}

/** The order of an object's fields does not count. */
function digestOfValue(command: unknown): number {
  if (command instanceof Uint8Array) return digestOf(command);
  const plain = (_: string, each: unknown): unknown =>
    typeof each === 'bigint'
      ? String(each)
      : isRecord(each)
        ? Object.entries(each).sort(([one], [other]) => (one < other ? -1 : 1))
        : each;
  return digestOf(Buffer.from(JSON.stringify(command, plain) ?? ''));
}

import {
  defineWorkload,
  linearizability,
  numberOption,
  type Outcome,
  outcomes,
  RotatingKeys,
  type Value,
  wholeNumber,
  z,
} from 'assay/plugin';
import type { MaelstromWorkload, OperationHandler, RequestResult } from '../dialect.js';
import { ANY_VALUE, NO_FIELDS, outcomeOf } from './answers.js';
import { keyInRequest, MAX_KEYS } from './keys.js';

const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;
/** A value that no key ever holds, because written values begin at 1. */
const NEVER_WRITTEN = 0;

const workload = defineWorkload({
  name: 'lin-kv',
  description: 'Reads, writes and compare-and-sets of integer keys. Each key must be linearizable.',
  options: z.object({
    keys: wholeNumber(5, { min: 1, max: MAX_KEYS }).describe('number of keys in use at a time'),
    uses: numberOption(1000, { min: 1 }).describe('number of operations on a key before clients switch to a new key'),
    reads: numberOption(0.5, { min: 0, max: 1 }).describe('share of operations that are reads'),
    cas: numberOption(0.4, { min: 0, max: 1 }).describe('share of updates that are compare-and-sets'),
  }),
  needs: ['read', 'write', 'cas'],
  create({ options, random }) {
    const keys = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
    /** The last known value of each key. A compare-and-set that expects it often succeeds. */
    const seen = new Map<string, number>();
    let written = NEVER_WRITTEN;
    return {
      next() {
        const key = keys.next();
        if (random.chance(options.reads)) return { f: 'read', key };
        if (random.chance(options.cas)) return { f: 'cas', key, value: [seen.get(key) ?? NEVER_WRITTEN, ++written] };
        return { f: 'write', key, value: ++written };
      },
      learn({ f, key, value: asked }, outcome) {
        if (outcome.type !== 'ok' || key === undefined) return;
        const held = f === 'read' ? outcome.value : Array.isArray(asked) ? asked[1] : asked;
        if (Number.isSafeInteger(held)) seen.set(key, held);
      },
      finalReads: () => keys.all().map((key) => ({ f: 'read', key })),
      checkers: () => [linearizability({ model: 'cas-register' })],
    };
  },
});

const VALUE = z.strictObject({ value: ANY_VALUE });

export const read: OperationHandler = async ({ key }, conversation) => {
  const answered = await conversation.ask({ type: 'read', key: keyInRequest(key) }, VALUE);
  return codeOf(answered) === KEY_DOES_NOT_EXIST ? outcomes.ok(null) : outcomeOf(answered, ({ value }) => value);
};

export const write: OperationHandler = async ({ key, value = null }, conversation) =>
  outcomeOf(await conversation.ask({ type: 'write', key: keyInRequest(key), value }, NO_FIELDS));

/**
 * Performs a compare-and-set. Nodes confuse errors 20 (key does not exist) and 22 (precondition failed), so both are
 * taken to mean only that the key did not hold `from`.
 */
export const cas: OperationHandler = async (operation, conversation) => {
  const [from = null, to = null] = operation.value as readonly Value[];
  if (from === null) return casOfMissingKey(await read(operation, conversation));
  const answered = await conversation.ask({ type: 'cas', key: keyInRequest(operation.key), from, to }, NO_FIELDS);
  const code = codeOf(answered);
  return code === KEY_DOES_NOT_EXIST || code === PRECONDITION_FAILED ? outcomes.casMismatch() : outcomeOf(answered);
};

/**
 * Other workloads may issue a cas that expects a missing key, which Maelstrom's protocol cannot express. A read is sent
 * instead, and can still show that the key exists.
 */
function casOfMissingKey(found: Outcome): Outcome {
  if (found.type !== 'ok') return outcomes.fail(found.error);
  return found.value === null ? outcomes.fail('a cas cannot create a key') : outcomes.casMismatch();
}

function codeOf(answered: RequestResult<unknown>): number | undefined {
  return answered.type === 'ok' ? undefined : answered.code;
}

export const linKv: MaelstromWorkload = {
  workload,
  client: () => (operation, conversation) =>
    (operation.f === 'read' ? read : operation.f === 'write' ? write : cas)(operation, conversation),
};

import {
  defineWorkload,
  type IsolationLevel,
  RandomTransactions,
  transactions,
  type Value,
  type Workload,
  wholeNumber,
  z,
} from 'assay/plugin';
import type { MaelstromWorkload, OperationHandler } from '../dialect.js';
import { ANY_VALUE, listOf, outcomeOf } from './answers.js';
import { ISOLATION_OPTION } from './consistency-models.js';
import { keyInRequest, MAX_KEYS } from './keys.js';

const options = z.object({
  isolation: ISOLATION_OPTION,
  keys: wholeNumber(10, { min: 1, max: MAX_KEYS }).describe('number of keys in use at a time'),
  steps: wholeNumber(4, { min: 1 }).describe('maximum number of reads and writes in a transaction'),
  uses: wholeNumber(16, { min: 1 }).describe('number of writes to a key before clients switch to a new key'),
});

type Model = 'list-append' | 'rw-register';

function workloadOf(model: Model, description: string): Workload {
  return defineWorkload({
    name: `txn-${model}`,
    description,
    options,
    needs: ['txn'],
    create({ options: { isolation, ...sizes }, random }) {
      const write = model === 'list-append' ? 'append' : 'w';
      const generator = new RandomTransactions(random, { ...sizes, write, reads: 0.5, keysAsInElle: true });
      return {
        next: () => generator.next(),
        // These reads are judged only by the isolation level, because weak levels do not require nodes to converge.
        finalReads: () => generator.finalReads(),
        checkers: () => [transactions({ model, isolation, exactAnswers: true, ...assumptionsOf(isolation) })],
      };
    },
  });
}

/** What an isolation level lets the checker assume about registers. The assumptions reveal the order of more writes. */
function assumptionsOf(isolation: IsolationLevel) {
  const isStrict = isolation === 'strict-serializable';
  return {
    linearizableKeys: isStrict,
    sequentialKeys: isStrict || isolation === 'strong-session-serializable',
    writeCycles: isolation === 'read-uncommitted',
  };
}

type Step = readonly [f: string, key: Value, value: Value];

/**
 * Returns the function that sends a transaction. It reports the steps as the node answered them, so that the checker
 * can compare them with the request.
 */
function performer(step: z.ZodType<Step>): OperationHandler {
  const fields = z.strictObject({ txn: listOf(step) });
  return async ({ value }, conversation) => {
    const steps = value as readonly Step[];
    const names = new Map(steps.map(([, key]) => [String(keyInRequest(key)), key]));
    const request = { type: 'txn', txn: steps.map(([f, key, argument]) => [f, keyInRequest(key), argument]) };
    return outcomeOf(await conversation.ask(request, fields), (answer) =>
      answer.txn.map(([f, key, result]) => [f, names.get(String(key)) ?? key, result]),
    );
  };
}

const STEP = z.tuple([z.string(), ANY_VALUE, ANY_VALUE]);

export const txn = performer(STEP);

const txnOfLists = performer(
  STEP.refine(([f, , read]) => f !== 'r' || read === null || Array.isArray(read), 'a read must return a list or null'),
);

export const txnListAppend: MaelstromWorkload = {
  workload: workloadOf('list-append', 'Transactions that append integers to lists and read lists.'),
  client: () => txnOfLists,
};

export const txnRwRegister: MaelstromWorkload = {
  workload: workloadOf('rw-register', 'Transactions that write integers to registers and read them.'),
  client: () => txn,
};

import { z } from 'assay/plugin';
import type { MaelstromWorkload, OperationHandler } from '../dialect.js';
import { ANY_VALUE, outcomeOf } from './answers.js';
import { keyInRequest } from './keys.js';
import { cas, read, write } from './lin-kv.js';
import { txn } from './transactions.js';
import { generate } from './unique-ids.js';

const OF_MAELSTROM = new Map(Object.entries({ read, write, cas, txn, generate }));

/** The operations for which Maelstrom has messages. */
export const PLAIN_OPERATIONS: readonly string[] = [...OF_MAELSTROM.keys()];

const ANY_FIELDS = z.looseObject({ value: ANY_VALUE.optional() });

/** Sends `{ type: f, key, value }`. The result is the `value` of the answer. */
const other: OperationHandler = async ({ f, key, value }, conversation) => {
  const request = {
    type: f,
    ...(key !== undefined && { key: keyInRequest(key) }),
    ...(value !== undefined && { value }),
  };
  return outcomeOf(await conversation.ask(request, ANY_FIELDS), (answer) => answer.value ?? null);
};

/** The client for workloads that are not Maelstrom's: Assay's own and those of users. */
export const plainClient: MaelstromWorkload['client'] = () => (operation, conversation) =>
  (OF_MAELSTROM.get(operation.f) ?? other)(operation, conversation);

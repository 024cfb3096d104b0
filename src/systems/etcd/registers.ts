import { outcomes, type Value, z } from 'assay/plugin';
import { decodeValue, doneSchema, encodeText, encodeValue, rangeSchema } from './api.js';
import { isLedger, readLedger } from './ledgers.js';
import { type EtcdContext, type OperationHandlers, parseOperationValue } from './operations.js';
import { putRequest } from './updates.js';

const casSchema = z.tuple([z.json(), z.json()]);

/**
 * Registers: a key with a JSON value. A missing key reads as null, and writing null deletes a key. `read` also serves
 * lists, sets and counters, which are stored the same way, and ledgers.
 */
export function registerOperations({ options }: EtcdContext): OperationHandlers {
  return {
    async read(member, { key }) {
      const serializable = options.reads === 'serializable';
      const body = { key: encodeText(key), serializable };
      const [first] = (await member.read('/v3/kv/range', body, rangeSchema)).kvs;
      if (first === undefined) return outcomes.ok(null);
      return outcomes.ok(
        isLedger(first.value) ? await readLedger(member, key, serializable) : decodeValue(first.value),
      );
    },
    async write(member, { key, value = null }) {
      const { path, body } = putRequest(key, value);
      await member.write(path, body, doneSchema);
      return outcomes.ok();
    },
    async delete(member, { key }) {
      await member.write('/v3/kv/deleterange', { key: encodeText(key) }, doneSchema);
      return outcomes.ok();
    },
    async cas(member, operation) {
      const { key } = operation;
      const [expected, wanted] = parseOperationValue(operation, casSchema);
      const { operation: write } = putRequest(key, wanted);
      const { succeeded } = await member.txn({ compare: [comparison(key, expected)], success: [write] });
      return succeeded ? outcomes.ok() : outcomes.casMismatch();
    },
  };
}

function comparison(key: string, expected: Value): unknown {
  // To expect null, compare the version instead of the value: a missing key has version 0.
  return expected === null
    ? { key: encodeText(key), target: 'VERSION', result: 'EQUAL', version: '0' }
    : { key: encodeText(key), target: 'VALUE', result: 'EQUAL', value: encodeValue(expected) };
}

import { outcomes, type Value, z } from 'assay/plugin';
import { appended, NOT_A_LIST } from './lists.js';
import { type EtcdContext, type OperationHandlers, parseOperationValue } from './operations.js';
import { readAll, readModifyWrite, type ValuesByKey } from './updates.js';

/**
 * Transactions of reads, writes and appends. etcd's own transactions cannot append, or write what they have read. So the
 * client reads all keys at one revision, and then writes under the condition that none of them has changed.
 */
export function txnOperations({ options }: EtcdContext): OperationHandlers {
  return {
    async txn(member, operation) {
      const steps = parseOperationValue(operation, stepsSchema);
      const read = [...new Set(steps.filter(([f]) => f !== 'w').map(([, key]) => key))];
      if (steps.every(([f]) => f === 'r')) {
        const values = await readAll(member, read, options.reads === 'serializable');
        return outcomes.ok(steps.map(([f, key]) => [f, key, values.get(key) ?? null]));
      }
      return readModifyWrite(member, read, (values) => {
        const result = execute(steps, values);
        return result ? { writes: result.writes, outcome: outcomes.ok(result.done) } : NOT_A_LIST;
      });
    },
  };
}

const stepsSchema = z.array(z.tuple([z.enum(['r', 'w', 'append']), z.string(), z.json().default(null)])).min(1);
type Step = z.output<typeof stepsSchema>[number];

interface Result {
  /** The steps, with the values that they read. */
  readonly done: Value;
  /** The last value of each written key, because etcd accepts only one write to a key in a transaction. */
  readonly writes: ValuesByKey;
}

/**
 * Executes the steps in order, so that a read sees earlier writes. Undefined if a step appends to a value that is not a
 * list.
 */
function execute(steps: readonly Step[], before: ValuesByKey): Result | undefined {
  const writes = new Map<string, Value>();
  const done: Value[] = [];
  for (const [f, key, argument] of steps) {
    const held = (writes.has(key) ? writes.get(key) : before.get(key)) ?? null;
    if (f === 'w') writes.set(key, argument);
    if (f === 'append') {
      const longer = appended(held, argument);
      if (longer === undefined) return undefined;
      writes.set(key, longer);
    }
    done.push([f, key, f === 'r' ? held : argument]);
  }
  return { done, writes };
}

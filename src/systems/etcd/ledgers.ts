import { outcomes, type Value, z } from 'assay/plugin';
import { decodeText, decodeValue, encodeText, type MemberClient, prefixRange, rangeSchema } from './api.js';
import { type OperationHandlers, parseOperationValue } from './operations.js';
import { putRequest, readModifyWrite, unchangedSince } from './updates.js';

/**
 * The value that marks a key as a ledger. No register can hold it, because register values are JSON and this is not.
 */
const MARK = encodeText('ledger');

const amountSchema = z.int().min(0);
const balancesSchema = z.record(z.string(), amountSchema);
const transferSchema = z
  .object({ from: z.string(), to: z.string(), amount: amountSchema })
  .refine(({ from, to }) => from !== to, 'a transfer needs two accounts');

/** Ledgers: each account has a key of its own below the ledger's, so that a transfer changes two keys at once. */
export function ledgerOperations(): OperationHandlers {
  return {
    async open(member, operation) {
      const { key } = operation;
      const accounts = Object.entries(parseOperationValue(operation, balancesSchema));
      const { succeeded, responses } = await member.txn({
        compare: [unchangedSince(key, '0')],
        success: [
          { request_put: { key: encodeText(key), value: MARK } },
          ...accounts.map(([account, balance]) => putRequest(`${key}/${account}`, balance).operation),
        ],
        failure: [{ request_range: { key: encodeText(key) } }],
      });
      // Opening a ledger that is already open succeeds and changes nothing.
      const [held] = responses[0]?.response_range?.kvs ?? [];
      return succeeded || isLedger(held?.value) ? outcomes.ok() : outcomes.fail('not-a-ledger');
    },
    transfer(member, operation) {
      const { key } = operation;
      const { from, to, amount } = parseOperationValue(operation, transferSchema);
      const [payer, payee] = [`${key}/${from}`, `${key}/${to}`];
      return readModifyWrite(member, [payer, payee], (balances) => {
        const [has, had] = [balances.get(payer), balances.get(payee)];
        if (typeof has !== 'number' || typeof had !== 'number') {
          return { writes: new Map(), outcome: outcomes.noSuchAccount() };
        }
        if (has < amount) return { writes: new Map(), outcome: outcomes.insufficient() };
        return {
          writes: new Map([
            [payer, has - amount],
            [payee, had + amount],
          ]),
          outcome: outcomes.ok({ [from]: has - amount, [to]: had + amount }),
        };
      });
    },
  };
}

/** Whether a key's value, in base64, marks a ledger. */
export function isLedger(value: string | undefined): boolean {
  return value === MARK;
}

/** The balances of all accounts at one revision. */
export async function readLedger(member: MemberClient, key: string, serializable: boolean): Promise<Value> {
  const { kvs } = await member.read('/v3/kv/range', { ...prefixRange(`${key}/`), serializable }, rangeSchema);
  return Object.fromEntries(
    kvs.map((account) => [decodeText(account.key).slice(key.length + 1), decodeValue(account.value)]),
  );
}

import type { InvokeEvent, Value } from '../../core/history/events.js';
import type { PairedOperation } from '../../core/history/pairing.js';
import {
  type Balances,
  type BankInput,
  type BankOutput,
  type Operation,
  REFUSALS,
} from '../linearizability-checker/index.js';
import { operationOf, unknownOperation, unreadableError } from './event-pairs.js';

/**
 * Turns an invocation and its completion into an operation of a bank. A transfer that was refused because an account is
 * missing or has too little has that reason as its output.
 */
export function bankOperation(pair: PairedOperation): Operation<BankInput, BankOutput> {
  const { invoke, completion } = pair;
  const key = invoke.key ?? '';
  switch (invoke.f) {
    case 'open': {
      const balances = balancesOf(invoke.value);
      if (balances === undefined)
        throw unreadableError(invoke.timeUs, 'the operation open needs a balance for each account');
      return operationOf(pair, { f: 'open', key, balances }, () => null);
    }
    case 'read':
      return operationOf(pair, { f: 'read', key }, (value) => {
        const balances = value === null ? null : balancesOf(value);
        if (balances === undefined)
          throw unreadableError(invoke.timeUs, 'a read of a ledger must return a balance for each account');
        return balances;
      });
    case 'transfer': {
      const input: BankInput = { f: 'transfer', key, ...parseTransfer(invoke) };
      const operation = operationOf<BankInput, BankOutput>(pair, input, (value) => balancesAfter(input, value));
      const refusal = completion?.kind === 'fail' && REFUSALS.find((error) => error === completion.error);
      return refusal ? { ...operation, output: refusal } : operation;
    }
    default:
      throw unknownOperation(pair, 'a bank', 'open, transfer and read');
  }
}

/** The value as balances by account. Undefined if it is not a map of numbers. */
export function balancesOf(value: Value | undefined): Balances | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  return Object.values(value).every((balance) => typeof balance === 'number') ? (value as Balances) : undefined;
}

interface TransferOrder {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/**
 * The accounts and the amount of a transfer. Accounts may be numbers, as in Jepsen.
 *
 * @throws AssayError `bad-file` if one of them is missing
 */
export function parseTransfer({ value, timeUs }: InvokeEvent): TransferOrder {
  const { from, to, amount } = (value ?? {}) as { readonly [field: string]: Value };
  const named = (account: Value | undefined) => typeof account === 'string' || typeof account === 'number';
  if (!named(from) || !named(to) || typeof amount !== 'number') {
    throw unreadableError(timeUs, 'a transfer needs the value {from, to, amount}');
  }
  return { from: String(from), to: String(to), amount };
}

/**
 * The balances that a transfer returned for its two accounts. Empty for Jepsen, where a transfer's result only echoes
 * its request.
 */
function balancesAfter({ from, to }: TransferOrder, answer: Value): Balances {
  const balances = balancesOf(answer) ?? {};
  return Object.keys(balances).every((account) => account === from || account === to) ? balances : {};
}

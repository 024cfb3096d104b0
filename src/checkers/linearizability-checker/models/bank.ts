import type { Model } from '../model.js';

/** Balances by account. */
export type Balances = Readonly<Record<string, number>>;

export type BankInput =
  /** Opens the ledger with these balances. If the ledger is open already, nothing changes. */
  | { readonly f: 'open'; readonly key?: string; readonly balances: Balances }
  | {
      readonly f: 'transfer';
      readonly key?: string;
      readonly from: string;
      readonly to: string;
      readonly amount: number;
    }
  | { readonly f: 'read'; readonly key?: string };

type Transfer = Extract<BankInput, { readonly f: 'transfer' }>;

/** Reasons why a transfer is refused. */
export const REFUSALS = ['insufficient-funds', 'no-such-account'] as const;
export type Refusal = (typeof REFUSALS)[number];

/**
 * A read returns all balances, or null if the ledger is not open. A transfer returns the balances after it, as far as
 * the system reports them, or the reason why it was refused. The output of an open is ignored.
 */
export type BankOutput = Balances | Refusal | null;

/** One ledger of accounts for each key. Money moves between accounts, and no balance is ever below zero. */
export function bank(initial: Balances | null = null): Model<Balances | null, BankInput, BankOutput> {
  return {
    name: 'bank',
    init: initial,
    step(state, input, output) {
      switch (input.f) {
        case 'open':
          return state ?? input.balances;
        case 'read':
          return output === undefined || isSame(state, output) ? state : undefined;
        case 'transfer': {
          const refusal = refusalOf(state, input);
          if (refusal !== undefined) return output === undefined || output === refusal ? state : undefined;
          if (typeof output === 'string') return undefined;
          const after = moved(state as Balances, input);
          return agrees(after, output ?? {}) ? after : undefined;
        }
      }
    },
    hash: hashOf,
    equals: isSame,
    partition: (input) => input.key ?? '',
    readOnly: (input, output) => input.f === 'read' || (input.f === 'transfer' && typeof output === 'string'),
    anyBeginning,
    describe,
  };
}

/**
 * The bank with unknown initial balances. A state holds only the balances known so far. An output must agree with them,
 * and may reveal further ones.
 */
const anyBeginning: Model<unknown, BankInput, BankOutput> = {
  name: 'bank of any beginning',
  init: {},
  step(state, input, output) {
    const known = state as Balances;
    switch (input.f) {
      case 'open':
        return known;
      case 'read':
        if (output === undefined) return known;
        if (output === null) return Object.keys(known).length === 0 ? known : undefined;
        return agrees(output as Balances, known) ? output : undefined;
      case 'transfer':
        return transferred(known, input, output);
    }
  },
};

/** The known balances after a transfer; `undefined` if the transfer cannot have returned this output. */
function transferred(known: Balances, order: Transfer, output: BankOutput | undefined): Balances | undefined {
  const payer = balanceOf(known, order.from);
  const payee = balanceOf(known, order.to);
  const poor = payer !== undefined && payer < order.amount;
  if (output === 'insufficient-funds') return payer === undefined || poor ? known : undefined;
  if (output === 'no-such-account') return payer === undefined || payee === undefined ? known : undefined;
  if (output === undefined) {
    if (poor) return known;
    // Forget the payee's balance: without the payer's balance, it is unknown whether the transfer was refused.
    if (payer === undefined) return without(known, order.to);
  }
  const told = output ?? {};
  if (poor || (balanceOf(told, order.from) ?? 0) < 0) return undefined;
  const after = moved(known, order);
  const contradicted = Object.keys(told).some((name) => (balanceOf(after, name) ?? told[name]) !== told[name]);
  return contradicted ? undefined : { ...after, ...told };
}

/** The reason why this state refuses the transfer; `undefined` if it is carried out. */
function refusalOf(state: Balances | null, { from, to, amount }: Transfer): Refusal | undefined {
  const payer = state === null ? undefined : balanceOf(state, from);
  if (state === null || payer === undefined || balanceOf(state, to) === undefined) return 'no-such-account';
  return payer < amount ? 'insufficient-funds' : undefined;
}

/** Applies the transfer to the payer's and the payee's balance, skipping a balance that is unknown. */
function moved(state: Balances, { from, to, amount }: Transfer): Balances {
  const payer = balanceOf(state, from);
  const payee = balanceOf(state, to);
  if (from === to) return state;
  if (payer === undefined) return payee === undefined ? state : { ...state, [to]: payee + amount };
  const debited = payer - amount;
  return payee === undefined ? { ...state, [from]: debited } : { ...state, [from]: debited, [to]: payee + amount };
}

/** Hashes the balances, regardless of the order of the accounts. Different states of one ledger rarely collide. */
function hashOf(state: Balances | null): number {
  if (state === null) return -1;
  let hash = 0;
  for (const name of Object.keys(state)) {
    const balance = state[name] as number;
    // Tell accounts apart by the last character and the length of the name: short names usually differ only at the end.
    const weight = (name.charCodeAt(name.length - 1) << 8) | name.length;
    hash = (hash + Math.imul(balance ^ (weight << 12), 0x9e37_79b1 ^ Math.imul(weight, 0x85eb_ca6b))) | 0;
  }
  return hash;
}

/** Reads own properties only, because an account may be named like an inherited property, such as `toString`. */
function balanceOf(state: Balances, name: string): number | undefined {
  return Object.hasOwn(state, name) ? state[name] : undefined;
}

function without(state: Balances, name: string): Balances {
  return Object.fromEntries(Object.entries(state).filter(([each]) => each !== name));
}

function isSame(state: Balances | null, found: BankOutput): boolean {
  if (state === null || found === null || typeof found === 'string') return state === found;
  return Object.keys(state).length === Object.keys(found).length && agrees(state, found);
}

/** Whether the state has all of these balances. */
function agrees(state: Balances, told: Balances): boolean {
  return Object.keys(told).every((name) => balanceOf(state, name) === told[name]);
}

function describe(input: BankInput, output: BankOutput | undefined): string {
  const text = output === undefined ? '{}' : JSON.stringify(output);
  // Print no result for `{}`, which only means that the transfer was carried out.
  const answer = text === '{}' ? '' : ` = ${text}`;
  switch (input.f) {
    case 'open':
      return `open(${JSON.stringify(input.balances)})`;
    case 'read':
      return `read()${answer}`;
    case 'transfer':
      return `transfer(${input.amount} from ${input.from} to ${input.to})${answer}`;
  }
}

import {
  checkTransactions,
  type Transaction,
  type TransactionModel,
} from '../../../../../src/checkers/history/transactions/index.js';
import { ISOLATION_LEVELS } from '../../../../../src/core/contracts/isolation.js';
import { isAllowed } from './brute-force.js';

export interface Compared {
  /** Numbers of isolation levels that allow the history, and that do not. */
  readonly allowed: number;
  readonly denied: number;
  /** Number of levels for which the checker gave no verdict. That is allowed if values were written more than once. */
  readonly unknown: number;
  /** Verdicts of the checker that differ from the brute-force search. */
  readonly disagreements: readonly string[];
}

/** Compares the checker with the brute-force search at every isolation level. */
export function compare(model: TransactionModel, history: readonly Transaction[]): Compared {
  const disagreements: string[] = [];
  let allowed = 0;
  let unknown = 0;
  for (const isolation of ISOLATION_LEVELS) {
    const { verdict, excluded, because = '' } = checkTransactions(history, { model, isolation });
    const possible = isAllowed(model, history, isolation);
    if (possible) allowed++;
    if (verdict === 'unknown') unknown++;
    const open = verdict === 'unknown' && /more than once|read anything|no transaction committed/.test(because);
    const right = open ? !(possible && excluded.includes(isolation)) : (verdict === 'valid') === possible;
    if (!right)
      disagreements.push(`${isolation}: ${verdict}, but by brute force ${possible ? 'allowed' : 'impossible'}`);
  }
  return { allowed, denied: ISOLATION_LEVELS.length - allowed, unknown, disagreements };
}

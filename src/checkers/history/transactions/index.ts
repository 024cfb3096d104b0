export type { IsolationLevel } from '../../../core/contracts/isolation.js';
export { type CheckTransactionsOptions, checkTransactions } from './check.js';
export { transactions } from './checker.js';
export type { AnomalyKind } from './isolation-levels.js';
export type { MicroOperation, Transaction, TransactionModel } from './transaction.js';

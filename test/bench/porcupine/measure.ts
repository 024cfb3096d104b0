// Checks one history with Assay's checker: `node --expose-gc measure.mjs MODEL FILE TIMEOUT_MS`.
import { readFileSync } from 'node:fs';
import {
  type CheckResult,
  casRegister,
  check,
  fifoQueue,
  keyValue,
  type Model,
} from '../../../src/checkers/linearizability-checker/index.js';
import { cpuSeconds } from '../cpu-seconds.js';

const MODELS = { register: casRegister, keyValue, queue: fifoQueue };

export type ModelName = keyof typeof MODELS;

export interface Measured {
  readonly verdict: CheckResult['verdict'];
  /** Processor time of all threads: for the check, and since the start of the process. */
  readonly checkMs: number;
  readonly processMs: number;
}

const [name, file = '', timeoutMs] = process.argv.slice(2);
const model = MODELS[name as ModelName]() as Model<unknown, unknown, unknown>;
const history = JSON.parse(readFileSync(file, 'utf8'));
// Collect the garbage from reading the file now, so that it does not count towards the check.
globalThis.gc?.();
const beganMs = cpuSeconds() * 1000;
const { verdict } = check(model, history, { timeoutMs: Number(timeoutMs), explain: 0 });
const processMs = cpuSeconds() * 1000;
console.log(JSON.stringify({ verdict, checkMs: processMs - beganMs, processMs } satisfies Measured));

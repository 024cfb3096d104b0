import { AssayError } from '../core/kernel/errors.js';
import type { SimulatorLimitation } from './guest.js';

/** How much of the real machine one simulated machine may take. The limits change no event of a run that stays below them. */
export interface NodeLimits {
  readonly memoryMiB: number;
  readonly diskMiB: number;
  readonly threads: number;
}

const MOST_MIB = 2 ** 24;
/** A simulated machine has no more pids. */
const MOST_THREADS = 30_000;

/** @throws AssayError `bad-option` if one of their variables is malformed */
export function nodeLimits(): NodeLimits {
  return { memoryMiB: sizeIn('ASSAY_NODE_MEMORY'), diskMiB: sizeIn('ASSAY_NODE_DISK'), threads: threadLimit() };
}

/** The supervisor has the same words for the files of a Linux program. */
export function describeFullDisk({ diskMiB }: NodeLimits): SimulatorLimitation {
  return {
    what: `keeps more than ${diskMiB} MiB in its files`,
    wayOut: 'Let it keep less, or raise the limit with the environment variable ASSAY_NODE_DISK.',
  };
}

function sizeIn(variable: string): number {
  const text = process.env[variable] || '2GiB';
  const [, number, unit] = /^(\d+(?:\.\d+)?) ?([mg])(?:i?b)?$/.exec(text.toLowerCase()) ?? [];
  const mebibytes = Math.floor(Number(number) * (unit === 'g' ? 1024 : 1));
  if (mebibytes >= 1 && mebibytes <= MOST_MIB) return mebibytes;
  const wayOut = `Set it to a size from 1MiB to ${MOST_MIB / 1024}GiB, such as 8GiB.`;
  throw new AssayError('bad-option', `${variable} cannot be "${text}"`, wayOut);
}

function threadLimit(): number {
  const text = process.env.ASSAY_NODE_THREADS || '4096';
  if (/^[1-9]\d*$/.test(text) && Number(text) <= MOST_THREADS) return Number(text);
  const wayOut = `Set it to a whole number from 1 to ${MOST_THREADS}.`;
  throw new AssayError('bad-option', `ASSAY_NODE_THREADS cannot be "${text}"`, wayOut);
}

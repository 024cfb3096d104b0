import { basename, dirname } from 'node:path';
import { pc } from '../../results/report/terminal-colours.js';
import type { Step } from '../../run/doctor/step.js';
import { debugLine } from './run-word.js';

const COLOURS = { ok: pc.green, warning: pc.yellow, unknown: pc.yellow, failed: pc.red, skipped: pc.dim } as const;
const INDENT = `\n${' '.repeat(8)}`;

/** One step of `assay doctor NAME`. */
export function renderStep({ name, result, detail, wayOut, logs, debug }: Step): string {
  const lines = [...`${name}: ${detail}`.split('\n'), ...(wayOut ? [wayOut] : []), ...(logs ? [`Logs: ${logs}`] : [])];
  if (debug) lines.push(debugLine(dirname(debug), basename(debug)));
  return `${COLOURS[result](result.padEnd(7))} ${lines.join(INDENT)}`;
}

import { basename, dirname } from 'node:path';
import { colours } from '../../results/report/terminal-colours.js';
import type { StepReport } from '../../run/diagnosis/doctor/step.js';
import { debugLine } from './run-commands.js';

const COLOURS = {
  ok: colours.green,
  warning: colours.yellow,
  unknown: colours.yellow,
  failed: colours.red,
  skipped: colours.dim,
} as const;
const INDENT = `\n${' '.repeat(8)}`;

/** One step of `assay doctor NAME`. */
export function renderStep({ name, result, detail, wayOut, logs, debug }: StepReport): string {
  const lines = [
    ...`${name}: ${detail}`.split('\n'),
    ...(wayOut ? wayOut.split('\n') : []),
    ...(logs ? [`Logs: ${logs}`] : []),
  ];
  if (debug) lines.push(debugLine(dirname(debug), basename(debug)));
  return `${COLOURS[result](result.padEnd(7))} ${lines.join(INDENT)}`;
}

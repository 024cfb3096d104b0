import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Adds a node's log to a run's folder, with a line every `everyUs` from the start. */
export function addLog(folder: string, node: string, lines: readonly string[], everyUs: number): void {
  mkdirSync(join(folder, 'nodes'), { recursive: true });
  writeFileSync(join(folder, 'nodes', `${node}.log`), lines.map((line) => `${line}\n`).join(''));
  writeFileSync(join(folder, 'nodes', `${node}.times`), lines.map((_, index) => `${index * everyUs}\n`).join(''));
}

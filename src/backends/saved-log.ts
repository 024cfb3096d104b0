import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type DataFile, type ServerLogLine, savedDataFile } from '../core/contracts/server-logs.js';
import type { NodeId } from '../core/kernel/ids.js';

/** Writes a node's log into the run's folder, where the report finds it. */
export function saveLog(folder: string, node: NodeId, lines: readonly Required<ServerLogLine>[]): void {
  mkdirSync(join(folder, 'nodes'), { recursive: true });
  writeFileSync(join(folder, 'nodes', `${node}.log`), lines.map(({ text }) => `${text}\n`).join(''));
  writeFileSync(join(folder, 'nodes', `${node}.times`), lines.map(({ timeUs }) => `${timeUs}\n`).join(''));
}

/** Writes the data files that the system's adapter reads into the run's folder. */
export function saveDataFiles(folder: string, node: NodeId, files: readonly DataFile[]): void {
  for (const { path, bytes } of files) {
    const saved = join(folder, savedDataFile(node, path));
    mkdirSync(dirname(saved), { recursive: true });
    writeFileSync(saved, bytes);
  }
}

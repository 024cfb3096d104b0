import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type DataFile, type ServerLogLine, savedDataFile } from '../core/contracts/server-logs.js';
import type { NodeId } from '../core/kernel/ids.js';
import { makeFolder } from '../core/reading/files.js';
import { LogHider } from '../core/secrets/hide-secrets.js';
import type { ClusterOptions } from './cluster.js';

/** Where a backend saves files, if the run is saved. */
export type SaveTarget = Pick<ClusterOptions, 'folder' | 'onWriteError'>;

/** Writes a node's log, without secrets, into the run's folder, where the report finds it. */
export function saveLog(run: SaveTarget, node: NodeId, lines: readonly Required<ServerLogLine>[]): void {
  if (run.folder === undefined) return;
  const hider = new LogHider();
  saveFile(run, join('nodes', `${node}.log`), lines.map(({ text }) => `${hider.hide(text)}\n`).join(''));
  saveFile(run, join('nodes', `${node}.times`), lines.map(({ timeUs }) => `${timeUs}\n`).join(''));
}

/** Writes the data files that the system's adapter reads into the run's folder. */
export function saveDataFiles(run: SaveTarget, node: NodeId, files: readonly DataFile[]): void {
  for (const { path, bytes } of files) saveFile(run, savedDataFile(node, path), bytes);
}

/** @param flag `a` appends */
export function saveFile(
  { folder, onWriteError }: SaveTarget,
  name: string,
  content: string | Uint8Array,
  flag = 'w',
): void {
  if (folder === undefined) return;
  const path = join(folder, name);
  try {
    makeFolder(dirname(path));
    writeFileSync(path, content, { flag });
  } catch (error) {
    if (!onWriteError) throw error;
    onWriteError(error);
  }
}

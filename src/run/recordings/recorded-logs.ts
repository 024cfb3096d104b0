import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { logFile, SERVER_LOGS_CHECK } from '../../conformance/server-logs.js';
import { TRUNCATED_LOGS_FACT } from '../../core/contracts/raft-properties.js';
import type { DataFile } from '../../core/contracts/server-logs.js';
import { type ServerLog, savedDataFile } from '../../core/contracts/server-logs.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { RunRecord } from '../../results/store/run-record.js';

/** The nodes' logs in a run's folder. Empty if the run did not check them. The files lack the lines' times. */
export function recordedLogs(
  folder: string,
  { checks }: Pick<RunRecord, 'checks'>,
  nodes: readonly NodeId[],
): Map<NodeId, ServerLog> {
  const logs = new Map<NodeId, ServerLog>();
  const check = checks.find(({ checker }) => checker === SERVER_LOGS_CHECK);
  if (!check) return logs;
  const cutOff = String(check.facts[TRUNCATED_LOGS_FACT] ?? '').split(', ');
  for (const node of nodes) {
    const file = join(folder, logFile(node));
    if (!existsSync(file)) continue;
    const lines = readFileSync(file, 'utf8').replace(/\n$/, '').split('\n');
    logs.set(node, { lines: lines.map((text) => ({ text })), isCutOff: cutOff.includes(node) });
  }
  return logs;
}

/** The nodes' data files in a run's folder, sorted by path. */
export function recordedDataFiles(folder: string, nodes: readonly NodeId[]): Map<NodeId, DataFile[]> {
  const filesOf = (node: NodeId) => {
    const root = join(folder, savedDataFile(node, ''));
    if (!existsSync(root)) return [];
    const found = readdirSync(root, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const files = found.map(({ parentPath, name }) => join(parentPath, name).slice(root.length));
    return files.sort().map((path) => ({ path, bytes: readFileSync(join(root, path)) }));
  };
  return new Map(nodes.map((node) => [node, filesOf(node)]));
}

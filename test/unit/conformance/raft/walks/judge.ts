import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { raftStepsChecker } from '../../../../../src/conformance/raft/raft-steps.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { TraceEvent } from '../../../../../src/core/history/trace.js';
import { nodeIds } from '../../../../../src/core/kernel/ids.js';
import { checkTraceFiles } from '../../../../../src/run/recordings/check-trace-files.js';
import raft from '../../../../../src/systems/raft.js';
import type { TraceLine } from '../../../../support/partial-traces.js';
import type { Plan } from './walk.js';

const catalogue = { systems: new Map([['raft', raft]]) };

/** The engine's result for a complete trace. */
export function judgeSteps(lines: readonly TraceLine[], { servers }: Plan, inOrder = false): CheckResult {
  const preVote = lines.some(({ name }) => name === 'BecomePreCandidate');
  const checker = raftStepsChecker({
    nodes: nodeIds(servers),
    preVote,
    stickToLeader: true,
    inOrder,
    oneClock: inOrder,
  });
  for (const line of lines) checker.observe(line as unknown as TraceEvent);
  return checker.conclude(60_000) as CheckResult;
}

/** The results of `assay spec trace` for a file with these lines. */
export async function judgeFile(lines: readonly TraceLine[]): Promise<readonly CheckResult[]> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-walk-'));
  try {
    const file = join(folder, 'trace.ndjson');
    writeFileSync(file, lines.map((line) => JSON.stringify(line)).join('\n'));
    return (await checkTraceFiles([file], { spec: 'raft', budgetMs: 60_000, catalogue })).checks;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export function nodeByNode(lines: readonly TraceLine[]): TraceLine[] {
  return lines.toSorted((one, other) => String(one.node).localeCompare(String(other.node)));
}

import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { WorkloadRun } from '../../../../../src/core/contracts/workload.js';
import type { Operation, Outcome, RunEvent } from '../../../../../src/core/history/events.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import { parseOptions } from '../../../../../src/run/catalogue/parse-options.js';
import { readAnswer } from '../../../../../src/systems/maelstrom/answers.js';
import type { MaelstromWorkload } from '../../../../../src/systems/maelstrom/dialect.js';
import type { Body } from '../../../../../src/systems/maelstrom/message.js';
import { MAELSTROM_WORKLOADS } from '../../../../../src/systems/maelstrom/workloads/index.js';

type Options = Readonly<Record<string, string>>;

export const NODES = ['n0', 'n1'];
export const error = (code: number): Body => ({ type: 'error', code });

export const dialect = (name: string) =>
  MAELSTROM_WORKLOADS.find(({ workload }) => workload.name === name) as MaelstromWorkload;

export function create(name: string, given: Options = {}): WorkloadRun {
  const { workload } = dialect(name);
  const options = parseOptions(`workload ${name}`, workload.options, given);
  return workload.create({ options, random: new Random(1), concurrency: 2, nodes: NODES, promise: 'eventual' });
}

/**
 * Performs an operation against a node that gives this answer. The answer's default type is the request's with `_ok`.
 *
 * @throws Error if the answer is malformed
 */
export async function perform(client: MaelstromWorkload['client'], operation: Operation, answer: Body) {
  const requests: Body[] = [];
  const outcome: Outcome = await client({ node: 'n0', random: new Random(1) })(operation, {
    async ask(request, fields) {
      requests.push(request);
      const answered = readAnswer(request.type, { type: `${request.type}_ok`, ...answer }, fields);
      if (answered.type === 'malformed') throw new Error(`malformed: ${answered.problem}`);
      return answered;
    },
  });
  return { requests, outcome };
}

/** An operation with its node's answer, or the beginning of the final reads. */
export type Line = readonly [operation: Operation, answer: Body] | 'final';

/** The workload's verdict on operations that begin every 100 ms and take 10 ms. */
export async function judge(name: string, lines: readonly Line[], options: Options = {}): Promise<CheckResult> {
  const events: RunEvent[] = [];
  for (const [process, line] of lines.entries()) {
    const timeUs = process * 100_000;
    if (line === 'final') {
      events.push({ kind: 'phase', phase: 'final', timeUs });
      continue;
    }
    const [{ node = 'n0', ...operation }, answer] = line;
    const { type, ...result } = (await perform(dialect(name).client, operation, answer)).outcome;
    events.push(
      { kind: 'invoke', timeUs, process, ...operation },
      { kind: type, timeUs: timeUs + 10_000, process, node, ...operation, ...result },
    );
  }
  const [result] = await checkEvents([events], create(name, options).checkers(), 10_000);
  return result as CheckResult;
}

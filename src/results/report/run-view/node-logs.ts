import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { grouped } from '../../../core/kernel/count.js';
import { messageOf } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { readLines } from '../../../core/reading/line-reader.js';
import { describeLogLine } from '../../words/describe-log-line.js';
import { NearestItems } from './nearest.js';
import type { LogLine } from './run-view.js';

/**
 * The line limit for all nodes together. Each node has an equal share, so that a noisy one cannot crowd out the others.
 */
const MAX_LINES = 20_000;

/**
 * Reads a run's stored logs in time order, and reports what it omitted. From a long log, it keeps the lines nearest to
 * one of `momentsUs`. Never throws.
 */
export async function readNodeLogs(
  folder: string,
  nodes: readonly NodeId[],
  momentsUs: readonly Micros[],
): Promise<{ lines: LogLine[]; omissions: string[] }> {
  const lines: LogLine[] = [];
  const omissions: string[] = [];
  for (const node of nodes) {
    const name = `nodes/${node}.log`;
    if (!existsSync(join(folder, name))) continue;
    const nearest = new NearestItems<LogLine>(Math.floor(MAX_LINES / nodes.length));
    let total = 0;
    try {
      for await (const line of timedLines(folder, node)) {
        nearest.add(Math.min(...momentsUs.map((momentUs) => Math.abs(line.timeUs - momentUs))), line);
        total++;
      }
    } catch (error) {
      omissions.push(`${name}${total > 0 ? ` after line ${grouped(total)}` : ''}: ${messageOf(error)}`);
    }
    const kept = nearest.items().sort((left, right) => left.number - right.number);
    for (const [index, line] of kept.entries()) {
      const isBeforeGap = line.number + 1 < (kept[index + 1]?.number ?? total + 1);
      lines.push({ ...line, text: describeLogLine(line.text), ...(isBeforeGap && { isBeforeGap }) });
    }
    if (kept.length < total) {
      omissions.push(
        `${grouped(total - kept.length)} of ${grouped(total)} lines of ${name}. To see the lines around a given time, such as 12.5 s: npx --no assay report RUN --around 12.5s`,
      );
    }
  }
  return { lines: lines.sort((left, right) => left.timeUs - right.timeUs), omissions };
}

/** Each line of `n1.times` is the time of the same line in `n1.log`. */
export async function* timedLines(folder: string, node: NodeId): AsyncGenerator<LogLine> {
  const base = join(folder, 'nodes', node);
  const times = existsSync(`${base}.times`) ? readLines(`${base}.times`) : undefined;
  try {
    for await (const { text, number } of readLines(`${base}.log`)) {
      const timeUs = Number((await times?.next())?.value?.text);
      if (!Number.isFinite(timeUs)) throw new Error('the run did not store when these lines were written');
      yield { node, number, timeUs: Math.max(0, timeUs), text };
    }
  } finally {
    await times?.return(undefined);
  }
}

import { join } from 'node:path';
import { RAFT_MESSAGES } from '../../../core/contracts/program.js';
import {
  describeFacts,
  QUORUM_MESSAGES,
  QUORUM_WORDS,
  type QuorumWords,
} from '../../../core/contracts/quorum-properties.js';
import { factsOfRaft, RAFT_WORDS } from '../../../core/history/raft/facts.js';
import { type PartialMessage, type PartialTraceEvent, raftMessageSchema } from '../../../core/history/raft/schema.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import type { Micros } from '../../../core/kernel/units.js';
import { recordedFile } from '../../../core/reading/recorded-file.js';
import { TRACE_FILE } from '../../store/results.js';
import type { BrokenRule, Cause } from '../../story/cause.js';
import { isWrongAnswer, provenAtUs } from '../../verdict/findings.js';
import { Deliveries } from '../messages/pair-arrivals.js';
import { contentOf, type TraceLine as Line, type SentMessage, visitTrace } from '../messages/trace-lines.js';
import { NearestItems } from '../run-view/nearest.js';
import { type CausePictures, picturesOf } from './cause-pictures.js';
import { citedBy } from './proof.js';
import { factsOfMessage, factsOfStep } from './raft-facts.js';
import type { Statement, Statements } from './statement.js';

const CHECKS_OF_TRACES: readonly string[] = ['raft-safety', 'raft-steps', 'raft-partial'];
/** How many lines are read on each side of the broken rule. */
const MOST_LINES = 10_000;

/** Undefined if the run's files have no facts about the first broken rule. */
export async function readCausePictures(
  folder: string,
  nodes: readonly NodeId[],
  { first, effects }: Cause,
): Promise<CausePictures | undefined> {
  const rules = [first, ...effects.filter((each) => !isWrongAnswer(each))];
  const untilUs: Micros = provenAtUs((rules.at(-1) as BrokenRule).anomaly);
  const statements = Number.isFinite(untilUs) ? await readStatements(folder, first, untilUs) : undefined;
  return statements && picturesOf(statements, nodes, rules);
}

/** The statements around a broken rule, until a second after `untilUs`. Undefined if its check has no facts. */
export async function readStatements(
  folder: string,
  rule: BrokenRule,
  untilUs: Micros,
): Promise<Statements | undefined> {
  const { checker, anomaly } = rule;
  const { protocol } = anomaly.messages ?? {};
  const name = protocol
    ? `${QUORUM_MESSAGES}.ndjson`
    : CHECKS_OF_TRACES.includes(checker)
      ? TRACE_FILE
      : checker === RAFT_MESSAGES && /raft-messages[\w.-]*\.ndjson/.exec(anomaly.title)?.[0];
  if (!name) return undefined;
  const cited = new Set(citedBy(rule));
  const isCited = ({ text, number }: Line) => cited.has(protocol ? Number(/^\{"id":(\d+)/.exec(text)?.[1]) : number);
  const file = recordedFile(join(folder, name));
  const { lines, sinceUs } = await linesAround(file, provenAtUs(anomaly), untilUs + 1_000_000, isCited);
  const words = protocol ? QUORUM_WORDS[protocol] : RAFT_WORDS;
  const all = statementsOf(lines, words);
  // Each instance has a log of its own.
  const { instance } = all.findLast(({ id, to }) => to && (!protocol || cited.has(id)))?.facts ?? {};
  return { words, isRaft: !protocol, sinceUs, all: all.filter(({ facts, to }) => !to || facts.instance === instance) };
}

async function linesAround(file: string, atUs: Micros, untilUs: Micros, isCited: (line: Line) => boolean) {
  const [before, after] = [new NearestItems<Line>(MOST_LINES), new NearestItems<Line>(MOST_LINES)];
  const cited: Line[] = [];
  await visitTrace(file, (line) => {
    if (isCited(line)) cited.push(line);
    else if (line.timeUs <= untilUs) (line.timeUs > atUs ? after : before).add(Math.abs(line.timeUs - atUs), line);
  });
  const [earlier, later] = [before.items(), after.items()];
  const endOf = (some: Line[]) => (some.length < MOST_LINES ? undefined : some.at(-1)?.timeUs);
  const lines = [...cited, ...earlier, ...later].filter(({ timeUs }) => timeUs < (endOf(later) ?? Infinity));
  lines.sort((left, right) => left.timeUs - right.timeUs || left.number - right.number);
  return { lines, sinceUs: (endOf(earlier) ?? -1) + 1 };
}

function statementsOf(lines: readonly Line[], words: QuorumWords): Statement[] {
  const deliveries = new Deliveries();
  const contents = lines.map((line) => {
    const content = contentOf(line, words === RAFT_WORDS);
    if (content && content.kind !== 'step') deliveries.note(content, line);
    return { content, line };
  });
  deliveries.pair();
  return contents.flatMap(({ content, line: { number, timeUs: sentUs } }) => {
    if (content?.kind !== 'step') return (content?.kind === 'sent' && ofMessage(content.message, words)) || [];
    const said = tryOrUndefined(() => factsOfStep(content.event as PartialTraceEvent));
    // Earlier releases have numbered the messages of a log apart from its lines.
    return said ? { id: words === RAFT_WORDS ? number : -1, from: content.event.node, sentUs, ...said } : [];
  });
}

/** Undefined without sure facts. Only Raft's findings cite arrivals. */
function ofMessage({ facts, fields, deliveryId, ...message }: SentMessage, words: QuorumWords): Statement | undefined {
  if (message.isFormer || facts?.isGuess) return undefined;
  if (words !== RAFT_WORDS) return facts && { ...message, facts, label: describeFacts(facts, words).join(', ') };
  if (facts) return { ...message, deliveryId, ...factsOfMessage(fields as PartialMessage, facts) };
  const { data } = raftMessageSchema.safeParse(fields);
  return data && { ...message, deliveryId, ...factsOfMessage(data, factsOfRaft(data).facts) };
}

import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { enumerated } from '../../../core/kernel/count.js';
import { groupBy } from '../../../core/kernel/maps.js';
import { focusTimesOf } from '../run-view/focus-times.js';
import type { HarnessNote, LogLine, RunView } from '../run-view/run-view.js';
import type { Line, LineSource } from './line-pane.js';
import { messageItem, stepsItem } from './message-track.js';

/** The nodes' logs, merged with Assay's own notes. */
export function logSource({ logs, notes, crashLog, omissions }: RunView): LineSource {
  const lineOf = ({ timeUs, text }: HarnessNote, node: string, number?: number): Line => ({
    timeUs,
    nodes: [node],
    head: node,
    text,
    isPanic: node === crashLog?.node && number === crashLog.number,
    hit: () => ({
      key: `log ${node} ${number}`,
      title: number === undefined ? 'A note by Assay' : `nodes/${node}.log:${number}`,
      rows: [['text', text]],
      fromUs: timeUs,
      toUs: timeUs,
    }),
  });
  const byNode = [...groupBy(logs, ({ node }) => node)];
  return {
    title: 'Logs',
    filterLabel: 'Whose log',
    lines: inOrder([
      ...logs.map((line) => lineOf(line, line.node, line.number)),
      ...notes.map((note) => lineOf(note, 'Assay')),
    ]),
    absenceAt(timeUs) {
      if (logs.length === 0) {
        const unreadable = omissions.find((each) => each.startsWith('nodes/'));
        return { reason: unreadable ? `This page cannot show ${unreadable}.` : 'This run has no node logs.' };
      }
      const nodes = byNode.filter(([, lines]) => hasGapAt(lines, timeUs)).map(([node]) => node);
      if (nodes.length === 0) return undefined;
      return {
        reason: `This page leaves out the log lines of ${enumerated(nodes)} at this moment. To add them:`,
        isOmitted: true,
      };
    },
  };
}

function hasGapAt(lines: readonly LogLine[], timeUs: number): boolean {
  const before = lines[firstIndexWhere(lines, (line) => line.timeUs > timeUs) - 1];
  return before ? before.isBeforeGap === true : lines[0]?.number !== 1;
}

/** The messages between the nodes, merged with the nodes' protocol steps. */
export function messageSource({ traffic, run, traceMissing, hasMessageFile, aroundUs }: RunView): LineSource {
  const messages = traffic.messages.map(
    (message): Line => ({
      timeUs: message.sentUs,
      nodes: [message.from, message.to],
      head: `${message.from} → ${message.to} ${message.type}${message.receivedUs === undefined ? ' (lost)' : ''}`,
      text: fieldsOf(message.content.replace(`"type":"${message.type}",`, '')),
      hit: () => messageItem(message),
    }),
  );
  const steps = traffic.steps.map(
    (step): Line => ({
      timeUs: step.timeUs,
      nodes: [step.node],
      head: `${step.node} ${step.name}`,
      text: fieldsOf(step.content),
      hit: () => stepsItem(step, [step]),
    }),
  );
  const foci = focusTimesOf(run, aroundUs);
  return {
    title: 'Messages and steps',
    filterLabel: 'Whose messages',
    lines: inOrder([...steps, ...messages]),
    absenceAt(timeUs) {
      if (run.counts.traceEvents === 0 && !hasMessageFile)
        return { reason: 'This run has no trace, so no messages were recorded.' };
      if (traceMissing) return { reason: 'The trace with the messages of this run was deleted.' };
      if (traffic.spans.some(({ fromUs, toUs }) => fromUs <= timeUs && timeUs <= toUs)) return undefined;
      if (foci.some(({ momentUs }) => Math.abs(momentUs - timeUs) <= 1000))
        return { reason: 'The trace has no messages at this moment.' };
      return { reason: 'This page leaves out the messages at this moment. To add them:', isOmitted: true };
    },
  };
}

/** `term=3 index=7` for `{"term":3,"index":7}`. The JSON is not parsed, because long content has been cut. */
function fieldsOf(json: string): string {
  return json.replace(/^\{|\}$/g, '').replace(/(,?)"(\w+)":/g, (_, comma, name) => `${comma && ' '}${name}=`);
}

function inOrder(lines: Line[]): Line[] {
  return lines.sort((left, right) => left.timeUs - right.timeUs);
}

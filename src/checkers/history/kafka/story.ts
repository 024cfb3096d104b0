import type { Anomaly } from '../../../core/contracts/checker.js';
import { count } from '../../../core/kernel/count.js';
import { showTime } from '../../../core/kernel/units.js';
import type { Pair } from '../../models/kafka-operations.js';
import { showShort } from '../../models/operation.js';
import type { LogOperation } from './log.js';
import type { Violation } from './violations.js';

const MOST_PAIRS = 6;

export function anomalyOf(violation: Violation): Anomaly {
  const { kind, title, steps } = violation;
  const inOrder = [...new Set(steps)].sort(
    (left, right) => left.operation.invoke.timeUs - right.operation.invoke.timeUs,
  );
  const operations = [...new Set(inOrder.map(({ operation }) => operation))];
  const violating = operations.indexOf((steps.at(-1) as LogOperation).operation);
  const times = operations.flatMap(({ invoke, completion }) => [invoke.timeUs, (completion ?? invoke).timeUs]);
  return {
    kind,
    title,
    // A later poll may still return a missing message.
    isSafety: kind !== 'lost-write' && kind !== 'unseen',
    story: inOrder.map(
      (step) => `${sentence(step, violation)}${step === steps.at(-1) ? ' This is the violation.' : ''}`,
    ),
    operations: operations.map(({ invoke }) => ({ process: invoke.process, invokeUs: invoke.timeUs })),
    ...(violating < operations.length - 1 && { violating }),
    fromUs: Math.min(...times),
    toUs: Math.max(...times),
  };
}

function sentence(step: LogOperation, violation: Violation): string {
  const { invoke, completion } = step.operation;
  const begin = showTime(invoke.timeUs);
  const when =
    completion && completion.kind !== 'info' ? `${begin} to ${showTime(completion.timeUs)}` : `from ${begin}`;
  const where = completion?.node === undefined ? '' : ` at ${completion.node}`;
  return `${when}: process ${invoke.process}${where} ${deed(step, violation)}.`;
}

function deed(step: LogOperation, { key, offset }: Violation): string {
  switch (step.kind) {
    case 'listing':
      return `was told that the committed offset of key ${key} is ${step.offset}`;
    case 'poll':
      return `polled key ${key} and got ${showPairs(step.pairs, offset)}`;
    case 'send': {
      const sent = `sent message ${showShort(step.message)} to key ${key}`;
      const { completion } = step.operation;
      if (completion?.kind === 'fail') return `${sent}, which failed (${completion.error ?? 'no reason given'})`;
      if (completion?.kind !== 'ok') return `${sent}, outcome unknown`;
      return step.offset === undefined ? sent : `${sent} and got offset ${step.offset}`;
    }
  }
}

/**
 * Formats polled messages: "message 7 at offset 3" for one, "[offset, message] = …, [3, 7], [4, 9], … (20 messages)"
 * for several.
 */
function showPairs(pairs: readonly Pair[], around: number): string {
  const [first] = pairs;
  if (first === undefined) return 'nothing';
  if (pairs.length === 1) return `message ${showShort(first[1])} at offset ${first[0]}`;
  const exact = pairs.findLastIndex(([offset]) => offset === around);
  const middle = exact >= 0 ? exact : pairs.findLastIndex(([offset]) => offset < around);
  const from = Math.max(0, Math.min(middle + 1 - MOST_PAIRS / 2, pairs.length - MOST_PAIRS));
  const shown = pairs.slice(from, from + MOST_PAIRS).map(([offset, message]) => `[${offset}, ${showShort(message)}]`);
  const parts = [...(from > 0 ? ['…'] : []), ...shown, ...(from + MOST_PAIRS < pairs.length ? ['…'] : [])];
  const total = pairs.length > MOST_PAIRS ? ` (${count(pairs.length, 'message')})` : '';
  return `[offset, message] = ${parts.join(', ')}${total}`;
}

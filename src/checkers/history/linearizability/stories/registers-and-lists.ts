import type { Anomaly } from '../../../../core/contracts/checker.js';
import { showTime } from '../../../../core/kernel/units.js';
import type { ListOutput, Scalar } from '../../../linearizability-checker/index.js';
import { showList, showRead, showValue } from '../../../models/formatting.js';
import { deleteSeenBy, type RecordedOperation, writtenValue } from './recorded.js';
import { closingSentence, describeInterval } from './shared-sentences.js';
import { classify, describeClient, type ViolationContext } from './violation-kinds.js';

/** Maximum number of updates that are added to a story to show where a value came from. */
const MAX_ORIGINS = 8;

/**
 * Describes a violation of a register or a list: which operation is wrong and why, and the operations that prove it.
 */
export function describeViolation(context: ViolationContext): Anomaly {
  const { forced } = context;
  // Blame the operation that returned last: the history became illegal when its result arrived.
  const violating = forced.reduce((last, each) => ((each.return ?? 0) > (last.return ?? 0) ? each : last));
  const { observed, because, ...kinds } = classify(context, violating);
  const shown = [...new Set([...forced, ...origins(context)])].sort((left, right) => left.call - right.call);
  return {
    ...kinds,
    title: `${observed} at ${showTime(violating.return ?? violating.call)}${because}`,
    story: [
      ...shown.map(
        (each) => `${describeInterval(each)}: ${each === violating ? `${observed}${because}` : sentence(each)}.`,
      ),
      closingSentence(context.minimal),
    ],
    operations: shown.map(({ process, call }) => ({ process, invokeUs: call })),
    ...(shown.at(-1) !== violating && { violating: shown.indexOf(violating) }),
    fromUs: Math.min(...shown.map((operation) => operation.call)),
    toUs: Math.max(...shown.map((operation) => operation.return ?? operation.call)),
  };
}

/** Updates outside the contradiction that wrote the values which its operations found. */
function origins({ forced, all, refused }: ViolationContext): RecordedOperation[] {
  const found = new Set<Scalar>();
  const lists = forced.filter(({ output }) => Array.isArray(output)).map(({ output }) => output as ListOutput);
  for (const { input, output } of forced) {
    if (input.f === 'cas') found.add(input.expected);
    if (input.f === 'read' && !Array.isArray(output)) found.add((output ?? null) as Scalar);
  }
  // For lists, take only the elements on which the reads differ. Elements that all reads contain explain nothing.
  for (const value of new Set(lists.flat())) {
    if (lists.length > 1 && !lists.every((list) => list.includes(value))) found.add(value);
  }
  const shown = new Set<Scalar>(forced.flatMap((operation) => writtenValue(operation) ?? []));
  const deletes = forced.map((each) => deleteSeenBy(each, all));
  const result: RecordedOperation[] = [];
  for (const operation of [...all, ...refused]) {
    const value = writtenValue(operation);
    // A key may have been deleted many times.
    if (value === null && !deletes.includes(operation)) continue;
    if (value === undefined || shown.has(value) || !found.has(value) || operation.output === false) continue;
    shown.add(value);
    result.push(operation);
    if (result.length === MAX_ORIGINS) break;
  }
  return result;
}

const ENDINGS = {
  ok: ', acknowledged',
  fail: ', which failed',
  info: ', outcome unknown',
  pending: ', outcome unknown',
} as const satisfies Readonly<Record<RecordedOperation['end'], string>>;

function sentence(operation: RecordedOperation): string {
  const { input, output, end } = operation;
  const key = input.key || 'the object';
  const client = describeClient(operation);
  switch (input.f) {
    case 'read': {
      const found = Array.isArray(output) ? showList(output as ListOutput) : showValue((output ?? null) as Scalar);
      return `${client} read ${showRead(key, found)}`;
    }
    case 'write':
      if (input.value === null) return `${client} deleted ${key}${ENDINGS[end]}`;
      return `${client} wrote ${showValue(input.value)} to ${key}${ENDINGS[end]}`;
    case 'append':
      return `${client} appended ${showValue(input.value)} to ${key}${ENDINGS[end]}`;
    case 'cas': {
      const change = `${key} from ${showValue(input.expected)} to ${showValue(input.value)}`;
      // One without an output was refused for another reason.
      if (end === 'fail' && output !== undefined)
        return `${client} failed to change ${change}, because ${key} held another value`;
      return `${client} ${end === 'ok' ? 'changed' : 'tried to change'} ${change}${ENDINGS[end]}`;
    }
  }
}

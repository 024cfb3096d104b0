import type { Anomaly } from '../../core/contracts/checker.js';
import type { PairedOperation } from '../../core/history/pairing.js';
import { showTime } from '../../core/kernel/units.js';

/** A completed operation, with a phrase that says what it did, such as "registered i7". */
export interface Step extends Required<PairedOperation> {
  readonly text: string;
}

/**
 * The evidence for a violation, in the order of time.
 *
 * @param before earlier or later operations that show why it is a violation
 * @param because further sentences for the end of the story
 */
export function storyOf(
  violation: Step,
  before: readonly Step[],
  because: readonly string[],
): Pick<Anomaly, 'story' | 'operations' | 'nodes' | 'fromUs' | 'toUs'> {
  const steps = [...before, violation].sort((left, right) => left.invoke.timeUs - right.invoke.timeUs);
  const nodes = new Set(steps.flatMap(({ completion }) => completion.node ?? []));
  return {
    story: [
      ...steps.map((step) => `${sentenceOf(step)}${step === violation ? ' This is the violation.' : ''}`),
      ...because,
    ],
    operations: steps.map(({ invoke }) => ({ process: invoke.process, invokeUs: invoke.timeUs })),
    ...(nodes.size > 0 && { nodes: [...nodes] }),
    fromUs: Math.min(...steps.map(({ invoke }) => invoke.timeUs)),
    toUs: Math.max(...steps.map(({ completion }) => completion.timeUs)),
  };
}

/** "1.000 s to 1.004 s: process 3 registered i7, answered by n2." */
function sentenceOf({ invoke, completion, text }: Step): string {
  const answered = completion.node === undefined ? '' : ` (answered by ${completion.node})`;
  return `${showTime(invoke.timeUs)} to ${showTime(completion.timeUs)}: process ${invoke.process} ${text}${answered}.`;
}

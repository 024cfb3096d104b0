import { showTime } from '../../../../core/kernel/units.js';
import type { Scalar, SetInput, SetOutput } from '../../../linearizability-checker/index.js';
import { showList, showRead, showValue } from '../../../models/formatting.js';
import type { ClientOperation } from '../client-operation.js';
import type { ClassifiedViolation } from './violation-kinds.js';

export type SetOperation = ClientOperation<SetInput, SetOutput>;

/**
 * Names the element about which a read or a `contains` is wrong. Undefined if no single element shows that.
 *
 * @param forced operations that contradict each other
 * @param all the operations of the set
 */
export function classifySetRead(
  set: string,
  forced: readonly SetOperation[],
  all: readonly SetOperation[],
): ClassifiedViolation | undefined {
  const read = forced.reduce((last, each) => ((each.return ?? 0) > (last.return ?? 0) ? each : last));
  if (read.input.f !== 'read' && read.input.f !== 'contains') return undefined;
  const earlier = forced.filter((each) => (each.return ?? Infinity) < read.call);
  const found = new Set<Scalar>();
  for (const element of elementsOf(read)) {
    if (found.has(element)) {
      const because = `, which contains ${showValue(element)} twice`;
      return { kind: 'not-linearizable', observed: describeRead(set, read), because };
    }
    found.add(element);
  }
  for (const proof of earlier.toReversed()) {
    const proven = new Set(elementsOf(proof));
    for (const element of new Set([...proven, ...found])) {
      if (read.input.f === 'read' && proof.input.f === 'read' && found.has(element) === proven.has(element)) continue;
      const wasThere = presenceAfter(proof, element);
      if (wasThere === undefined || presenceAfter(read, element) !== !wasThere) continue;
      const mayBeUndone = all.some(
        (each) =>
          each.input.f === (wasThere ? 'remove' : 'add') &&
          each.input.value === element &&
          each.call <= (read.return ?? read.call) &&
          (each.return ?? Infinity) >= proof.call,
      );
      if (mayBeUndone) continue;
      const later = all.filter((each) => each.call > read.call && isObservation(each));
      const answers = later.flatMap((each) => presenceAfter(each, element) ?? []);
      const isLost = answers.length > 0 && !answers.includes(wasThere);
      return {
        kind: isLost ? 'lost-write' : 'stale-read',
        formerKind: 'not-linearizable',
        observed: describeRead(set, read),
        because: `, ${wasThere ? 'without' : 'with'} ${showValue(element)}, ${describeProof(proof, wasThere)} at ${showTime(proof.return ?? proof.call)}`,
      };
    }
  }
  return undefined;
}

const isObservation = ({ input }: SetOperation): boolean => input.f === 'read' || input.f === 'contains';

function elementsOf({ input, output }: SetOperation): readonly Scalar[] {
  if (input.f !== 'read') return [input.value];
  return Array.isArray(output) ? output : [];
}

/** Whether the element was in the set when the operation had taken effect. Undefined if the operation does not show it. */
function presenceAfter({ input, output }: SetOperation, element: Scalar): boolean | undefined {
  if (input.f === 'read') return Array.isArray(output) ? output.includes(element) : undefined;
  if (input.value !== element) return undefined;
  if (input.f === 'contains') return typeof output === 'boolean' ? output : undefined;
  return input.f === 'add';
}

function describeRead(set: string, read: SetOperation): string {
  return `process ${read.process} read ${read.input.f === 'read' ? showRead(set, showList(elementsOf(read))) : set}`;
}

function describeProof(proof: SetOperation, wasThere: boolean): string {
  if (isObservation(proof)) return `which process ${proof.process} had already ${wasThere ? 'read' : 'found absent'}`;
  return `which had been ${wasThere ? 'added' : 'removed'} and acknowledged`;
}

import type { ListOutput, RegisterInput, Scalar } from '../../../linearizability-checker/index.js';
import type { ClientOperation } from '../client-operation.js';

/** An operation of a register or a list. */
export type RecordedOperation = ClientOperation<
  RegisterInput | { readonly f: 'append'; readonly key?: string; readonly value: Scalar },
  Scalar | ListOutput
>;

export function writtenValue({ input }: RecordedOperation): Scalar | undefined {
  return input.f === 'read' ? undefined : input.value;
}

/** The register's value right after the operation took effect. */
export function valueAfter({ input, output }: RecordedOperation): Scalar {
  return input.f === 'read' ? ((output ?? null) as Scalar) : input.value;
}

/** For a read that found nothing: the last delete that it can have seen. A delete is recorded as a write of null. */
export function deleteSeenBy(
  read: RecordedOperation,
  all: readonly RecordedOperation[],
): RecordedOperation | undefined {
  if (read.input.f !== 'read' || valueAfter(read) !== null) return undefined;
  return all.findLast(
    (each) => writtenValue(each) === null && each.output !== false && each.call <= (read.return ?? read.call),
  );
}

import { CAS_MISMATCH } from '../../../checkers/models/history-words.js';
import { promiseOf } from '../../../core/contracts/system.js';
import type { Operation } from '../../../core/history/events.js';
import { sleep } from '../../../core/ports/clock.js';
import { describeAttempt, type ExaminedCluster, type OperationAttempt } from './examined-cluster.js';
import { failed, ok, type StepResult, warning } from './step.js';

const BREACHES = {
  threw: 'Return an outcome instead of throwing. `connectedClient` and `attempt` do that for you.',
  hung: 'Give up after `context.timeoutMs`, and return `outcomes.unknown(…)`. The ready-made clients do that for you.',
  malformed: 'Return an outcome, such as `outcomes.ok(…)` or `outcomes.unknown(…)`.',
} as const;

/** The failure of a step whose call did not end as it must. */
export function wrongOutcomeFinding(call: OperationAttempt, wayOut: string): StepResult {
  return failed(describeAttempt(call), call.breach ? BREACHES[call.breach] : wayOut);
}

const CHECK_CLIENT = "Compare the client's request with the server's API, and check how the client parses the answer.";

export async function tryUpdate(patient: ExaminedCluster): Promise<StepResult> {
  const call = await patient.repeat(() => patient.update());
  const { operation, answer } = call;
  if (answer.type !== 'ok')
    return wrongOutcomeFinding(call, `${CHECK_CLIENT} If the cluster needs preparing, do that in \`setUp\`.`);
  const isEcho = answer.value === undefined || answer.value === operation.value;
  if (isEcho || !patient.hasRegisters) return ok(describeAttempt(call));
  return warning(
    describeAttempt(call),
    `${patient.advice.write}: the history records any returned value as the written value.`,
  );
}

export async function tryRead(patient: ExaminedCluster): Promise<StepResult> {
  const key = patient.newKey();
  const missing = await patient.repeat(() => ({ f: 'read', key }));
  if (missing.answer.type !== 'ok' || missing.answer.value !== null)
    return wrongOutcomeFinding(missing, `Nobody wrote this key. ${patient.advice.missingKey}`);
  const write = await patient.repeat(() => patient.update());
  if (write.answer.type !== 'ok') return wrongOutcomeFinding(write, CHECK_CLIENT);
  const first = await readBack(patient, write.operation, true);
  if (returnedWrittenValue(first, write.operation))
    return ok('a read returns the written value, or null for a missing key');
  const last = await readBack(patient, write.operation);
  if (!returnedWrittenValue(last, write.operation))
    return wrongOutcomeFinding(
      last,
      `The written value was ${write.operation.value}. Return the same JSON value, of the same type.`,
    );
  const { system, systemOptions } = patient.plan;
  if (promiseOf(system, systemOptions) !== 'linearizable') return ok('a written value can be read after a while');
  const wayOut = "Ask the server for consistent reads. If reads may be stale by design, add `consistency: 'eventual'`.";
  return warning(`${describeAttempt(first)}, although its write had been acknowledged`, wayOut);
}

export async function tryCas(patient: ExaminedCluster): Promise<StepResult> {
  const isMismatch = ({ answer }: OperationAttempt) => answer.type === 'fail' && answer.error === CAS_MISMATCH;
  // A client may refuse to create a key this way, but it must not claim that the key held something.
  const created = await patient.call(patient.client(), { f: 'cas', key: patient.newKey(), value: [null, 1] });
  if (isMismatch(created) || created.breach)
    return wrongOutcomeFinding(
      created,
      '`value` is [expected, new], where an expected null means that the key must not exist.',
    );
  const key = patient.newKey();
  const first = await patient.repeat(() => ({ f: 'write', key, value: 1 }));
  if (first.answer.type !== 'ok') return wrongOutcomeFinding(first, CHECK_CLIENT);
  await readBack(patient, first.operation);
  const cas = (expected: number, value: number) =>
    patient.repeat(
      () => ({ f: 'cas', key, value: [expected, value] }),
      (call) => call.answer.type !== 'fail' || isMismatch(call),
    );
  const changed = await cas(1, 2);
  if (changed.answer.type !== 'ok') return wrongOutcomeFinding(changed, 'The key held 1. `value` is [expected, new].');
  const refused = await cas(1, 3);
  if (!isMismatch(refused))
    return wrongOutcomeFinding(
      refused,
      `The key held 2. ${patient.advice.mismatch} if the key does not hold the expected value.`,
    );
  const last = await readBack(patient, { f: 'write', key, value: 2 });
  if (!returnedWrittenValue(last, { f: 'write', value: 2 }))
    return wrongOutcomeFinding(last, 'The last compare-and-set that succeeded wrote 2.');
  return ok('compare-and-set succeeds only if the key has the expected value');
}

/** Reads the key of a write until it has that value, or with `once` until any read succeeds. */
export function readBack(patient: ExaminedCluster, write: Operation, once = false): Promise<OperationAttempt> {
  const read = () => ({ f: 'read', key: write.key as string });
  const isWrongType = ({ answer }: OperationAttempt) => answer.type === 'ok' && answer.value !== null;
  return patient.repeat(read, (call) =>
    once ? call.answer.type === 'ok' : returnedWrittenValue(call, write) || isWrongType(call),
  );
}

export function returnedWrittenValue({ answer }: OperationAttempt, write: Operation): boolean {
  return answer.type === 'ok' && answer.value === write.value;
}

export const CLOSE_ADVICE =
  'A line such as {"close":"c3"} has no `id`, and gets no answer. Close only that client, and go on.';

/** A run closes a client after each unknown outcome, so a program must survive that. */
export async function tryClose(patient: ExaminedCluster): Promise<StepResult | undefined> {
  if (!patient.program) return undefined;
  patient.close();
  await sleep(patient.cluster.clock, 100_000);
  const call = await patient.repeat(() => patient.update());
  return call.answer.type === 'ok'
    ? ok('the program keeps running after clients are closed')
    : wrongOutcomeFinding(call, CLOSE_ADVICE);
}

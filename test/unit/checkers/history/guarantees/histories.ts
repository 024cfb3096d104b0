import type { CheckGuarantee, Operation } from '../../../../../src/checkers/models/operation.js';
import type { Verdict } from '../../../../../src/core/contracts/checker.js';
import type { Value } from '../../../../../src/core/history/events.js';
import { Random } from '../../../../../src/core/kernel/random.js';

/** An operation between two times. Without a return, its outcome is unknown. */
export function operation(
  f: string,
  call: number,
  returned: number | undefined,
  { asked = null, answer = null, ...more }: Partial<Operation> = {},
): Operation {
  const end = returned === undefined ? 'unknown' : 'ok';
  return {
    process: 0,
    f,
    asked,
    answer,
    call,
    ...(returned !== undefined && { return: returned }),
    end,
    final: false,
    ...more,
  };
}

/**
 * Creates a small random history of several clients. Most results are wrong.
 *
 * @param act returns one operation with its argument and its result
 */
export function randomHistory(
  seed: number,
  size: number,
  act: (random: Random) => { f: string; asked?: Value; answer?: Value; final?: boolean },
): Operation[] {
  const random = new Random(seed);
  const free = [0, 0, 0];
  const history: Operation[] = [];
  for (let index = 0; index < size; index++) {
    const process = random.int(0, free.length - 1);
    const call = (free[process] as number) + random.int(1, 6);
    const returned = call + random.int(0, 8);
    free[process] = returned;
    const { f, ...given } = act(random);
    const unknown = random.chance(0.15) && given.answer === undefined;
    history.push(operation(f, call, unknown ? undefined : returned, { process, ...given }));
  }
  return history.sort((left, right) => left.call - right.call);
}

/**
 * Compares the checker with a simple implementation over random histories. Throws at the first history about which they
 * disagree.
 */
export function compare(
  judge: CheckGuarantee,
  isBroken: (history: readonly Operation[]) => boolean,
  history: (seed: number) => readonly Operation[],
  cases = 5000,
): Record<Verdict, number> {
  const verdicts = { valid: 0, invalid: 0, unknown: 0 };
  for (let seed = 1; seed <= cases; seed++) {
    const operations = history(seed);
    const { verdict, summary } = judge(operations, { key: '', assumed: false });
    verdicts[verdict]++;
    if ((verdict === 'invalid') !== isBroken(operations)) {
      throw new Error(`seed ${seed} is ${verdict} (${summary}): ${JSON.stringify(operations)}`);
    }
  }
  return verdicts;
}

export const returnOf = (each: Operation): number => each.return ?? Number.POSITIVE_INFINITY;

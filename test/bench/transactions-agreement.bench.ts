import { grouped } from '../../src/core/kernel/count.js';
import { compare } from '../unit/checkers/transactions/agreement.js';
import { tinyHistory } from '../unit/checkers/transactions/tiny-histories.js';

// Goal: the checker and the brute-force search give the same verdicts.

const FAMILIES = [
  ['list-append', 'unique'],
  ['list-append', 'few'],
  ['rw-register', 'unique'],
  ['rw-register', 'few'],
] as const;

/**
 * Checks small random histories of transactions at every isolation level, and compares the verdicts with a search
 * through all orders.
 *
 * `npm run bench -- transactions-agreement [COUNT] [FIRST SEED]`
 */
export default async function transactionsAgreement(args: readonly string[]): Promise<void> {
  const count = Number(args[0] ?? 20_000);
  const first = Number(args[1] ?? 0);
  let wrong = 0;
  for (const [index, [model, values]] of FAMILIES.entries()) {
    const seen = { allowed: 0, denied: 0, unknown: 0 };
    const histories = Math.ceil((count - index) / FAMILIES.length);
    for (let step = 0; step < histories; step++) {
      const seed = first + step;
      const history = tinyHistory(seed, model, values);
      const { disagreements, ...levels } = compare(model, history);
      seen.allowed += levels.allowed;
      seen.denied += levels.denied;
      seen.unknown += levels.unknown;
      if (disagreements.length === 0) continue;
      wrong++;
      console.log(
        `seed ${seed}: ${disagreements.join('; ')}\n${history.map((each) => `  ${JSON.stringify(each)}`).join('\n')}`,
      );
    }
    console.log(
      `${model.padEnd(11)} ${values.padEnd(6)} values: ${grouped(histories)} histories, ` +
        `${grouped(seen.allowed)} levels kept, ${grouped(seen.denied)} not, ${grouped(seen.unknown)} left open`,
    );
  }
  console.log(`${wrong} histories on which checker and brute force disagree`);
  if (wrong > 0) process.exitCode = 1;
}

import { writeFileSync } from 'node:fs';
import { release } from 'node:os';
import type { DiskLoss } from '../../src/core/ports/disk-loss.js';
import { reproduce } from '../support/ext4/model.js';
import { realStates } from '../support/ext4/real.js';
import { FIXED_SEQUENCES, lineOf, sequenceOf } from '../support/ext4/sequences.js';

/**
 * Plays seeded sequences of file calls on an image of ext4, cuts its power, and recovers it. The simulated disk must be
 * able to leave each state too. The arguments are the number of sequences and the first seed. Default: 1000 1.
 * `UPDATE=1` stores the states for the unit test.
 */
export default async function bench(args: readonly string[]): Promise<void> {
  const [length = 1000, first = 1] = args.map(Number);
  if (process.getuid?.() !== 0 || ![length, first].every((each) => Number.isInteger(each) && each > 0)) {
    console.error(
      'usage: npm run bench -- ext4 [SEQUENCES [FIRST_SEED]]\nIt needs Linux, root, a loop device, cc and mkfs.ext4.',
    );
    process.exitCode = 254;
    return;
  }
  const sequences = [...FIXED_SEQUENCES, ...Array.from({ length }, (_, at) => sequenceOf(first + at))];
  const states = await realStates(sequences);
  if (process.env.UPDATE) writeFileSync('test/support/ext4/states.txt', `${states.join('\n')}\n`);
  const seen: Record<string, number> = {};
  let missed = 0;
  for (const [at, calls] of sequences.entries()) {
    const losses = reproduce(calls, states[at] ?? '')?.losses;
    for (const kind of new Set(losses?.flatMap(kindsOf))) seen[kind] = (seen[kind] ?? 0) + 1;
    if (losses) continue;
    missed++;
    console.log(`Only ext4 leaves "${states[at]}" after:\n  ${calls.map(lineOf).join('\n  ')}`);
  }
  console.table(
    Object.keys(seen)
      .sort()
      .map((damage) => ({ damage, sequences: seen[damage] })),
  );
  console.log(
    `Linux ${release()}: the model allows ${sequences.length - missed} of ${sequences.length} states, ${FIXED_SEQUENCES.length} of which come from fixed sequences.`,
  );
  if (missed > 0) process.exitCode = 1;
}

function kindsOf(loss: DiskLoss): string[] {
  if (loss.kind === 'metadata') return [`undone: ${loss.step}`];
  return ['lost bytes', ...(loss.hasGap ? ['lost bytes, but not later ones or the size'] : [])];
}

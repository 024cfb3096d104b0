import { parseArgs } from 'node:util';
import type { CaseRow } from '../../src/results/store/suite.js';
import { describeCaseEnd } from '../../src/results/words/describe-suite.js';
import { ALL_CASES } from '../../src/scenarios/conformance/index.js';
import { canMake, DESIGNS, PAXOS } from './suite/designs.js';
import { playCases } from './suite/matrix.js';

const SIGNS = { failed: 'F', departed: 'D', passed: 'P', 'ruled-out': 'R', 'not-reached': '?', unplayed: '?' } as const;

/**
 * Prints [the matrix](suite/README.md) that tests the conformance suite. Exits with 1 if a correct design has a violation or a
 * departure, or if a case passes or is ruled out with its mistake.
 *
 * - `--cases REGEX`, `--designs REGEX`: only those whose names match
 * - `--only correct`, `--only mistakes`: one half
 * - `--designs paxos`: the cases of Paxos, on our Multi-Paxos
 * - `--cluster fresh`, `--cluster used`: with a mistake, play each case only alone, or only after another episode
 * - `--seed 1`
 */
export default async function suite(args: readonly string[]): Promise<void> {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    args: [...args],
    options: { cases: text, designs: text, only: text, cluster: text, seed: text },
  });
  const isPaxos = values.designs === PAXOS.name;
  const cases = ALL_CASES.filter(
    ({ name, protocols }) => name.match(values.cases ?? '') && (isPaxos ? protocols?.includes('paxos') : !protocols),
  );
  const designs = isPaxos ? [PAXOS] : DESIGNS.filter(({ name }) => name.match(values.designs ?? ''));
  const clusters = (['fresh', 'used'] as const).filter((each) => each === (values.cluster ?? each));
  const seed = Number(values.seed ?? 1);
  const [correct, mistaken]: [CaseRow[], CaseRow[]] = [[], []];
  let alarms = 0;
  for (const design of values.only === 'mistakes' ? [] : designs) {
    const { rows, violations } = await playCases(cases, design, 'none', seed);
    correct.push(...rows);
    alarms += violations.length + rows.filter(({ result }) => result === 'departed').length;
    console.log(`${design.name}, correct: ${tally(rows)}${violations.map((each) => `; FALSE ALARM ${each}`).join('')}`);
    for (const row of rows)
      if (row.result !== 'passed') console.log(`  ${SIGNS[row.result]} ${row.name}  ${describeCaseEnd(row)}`);
  }
  if (values.only !== 'correct') console.log(`\n${designs.map(({ name }) => name).join(' ')}`);
  for (const each of values.only === 'correct' ? [] : cases)
    for (const mistake of each.mistakes) {
      const [signs, notes]: [string[], string[]] = [[], []];
      for (const design of designs) {
        let cell = '';
        for (const cluster of clusters) {
          const isPlayed = canMake(design, mistake, each);
          const [row] = isPlayed ? (await playCases([each], design, mistake, seed, cluster)).rows : [];
          cell += row ? SIGNS[row.result] : '·';
          if (row) mistaken.push(row);
          if (row && /[?D]/.test(SIGNS[row.result]))
            notes.push(`\n      ${design.name}, ${cluster}: ${describeCaseEnd(row)}`);
        }
        signs.push(cell);
      }
      console.log(`${signs.join(' ')}  ${each.name} (${mistake})${notes.join('')}`);
    }
  console.log(`\nCorrect: ${tally(correct)}, with ${alarms} false alarms. With the mistake: ${tally(mistaken)}.`);
  if (alarms > 0 || mistaken.some(({ result }) => result === 'passed' || result === 'ruled-out')) process.exitCode = 1;
}

function tally(rows: readonly CaseRow[]): string {
  const results = ['failed', 'departed', 'passed', 'ruled-out', 'not-reached'] as const;
  return results.map((wanted) => `${rows.filter(({ result }) => result === wanted).length} ${wanted}`).join(', ');
}

// `npx tsx test/mutants/planted.ts [NUMBERS [ARGUMENTS…]]`: says whether `npm test` catches small faults in src. See README.md.
import { readFileSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';

/** A fault drops the line that begins so, from the file whose path ends so. They were drawn from twenty folders. */
const FAULTS: readonly (readonly [file: string, line: string])[] = [
  ['commands/certify.ts', 'if (resume !== undefined) refuseOtherFlags(c'],
  ['compose/yaml-file.ts', "if (/^```/m.test(text)) return 'Remove the l"],
  ['draw-episodes.ts', 'if (hasTraitors && !this.first.run.nemeses.s'],
  ['certify/conclude-campaign.ts', 'if (budget === undefined || budget.leftOut.l'],
  ['shrink/simpler-options.ts', 'if (hasScriptedScenarios(options) || options.nemeses'],
  ['faults/majority-first.ts', 'if (!this.context.hasEvidence()) await this.'],
  ['rest/probe-idle-cluster.ts', 'if (this.judge.isFailing) break;'],
  ['streams/http-requests.ts', 'if (answer && (answer.isComplete || (problem'],
  ['docker/readiness.ts', 'if (!answers.every(({ up }) => up)) return u'],
  ['process/restartable-node.ts', 'if (survivors.length > 0) return { confirmed'],
  ['sockets/udp-socket.ts', 'if (familyOf(name) === undefined) return ERR'],
  ['hosting/guest-process.ts', "if (halt.kind !== 'waits') return halt;"],
  ['plugin/named-specification.ts', 'if (isSpecFile(named)) return titleOf(named);'],
  ['verdict/known-findings.ts', 'if (at >= 0) getOrAdd('],
  ['app/operation-filter.ts', "if (outcome !== '') keepEqual(matches, opera"],
  ['reach/coverage.ts', 'if (node.log.length > 0 && node.log.length ='],
  ['linearizability-checker/visited-configurations.ts', 'if (arena[entry] !== hash || arena[entry + 2'],
  ['liveness/health.ts', "if (fault.kind === 'slow-apply') for (const "],
  ['raft/compaction.ts', 'if (!progress) return;'],
  ['typescript/hooks.ts', 'if (!isMissing || !/^(\\.{1,2}\\/|\\/|file:)/.t'],
];

/** Returns the function that removes the fault. */
async function plant(number: number): Promise<() => void> {
  const fault = FAULTS[number - 1];
  if (!fault) throw new Error(`There is no fault ${number}. Give numbers from 1 to ${FAULTS.length}, such as 3,7.`);
  const [ending, line] = fault;
  const { stdout: file } = await execa('git', ['grep', '-lF', line, '--', `src/*${ending}`], { reject: false });
  if (file === '' || file.includes('\n')) throw new Error(`Fault ${number}: not exactly one ${ending} has "${line}".`);
  const source = readFileSync(file, 'utf8');
  // An `else` may follow.
  const lines = source.split('\n').map((each) => (each.trimStart().startsWith(line) ? 'if (false) {}' : each));
  writeFileSync(file, lines.join('\n'));
  return () => writeFileSync(file, source);
}

// Ctrl-C ends the tests, after which the sources are restored.
const interrupt = new AbortController();
process.on('SIGINT', () => interrupt.abort());

const [numbers, ...more] = process.argv.slice(2);
for (const together of numbers ? [numbers.split(',').map(Number)] : FAULTS.map((_, index) => [index + 1])) {
  const removals: (() => void)[] = [];
  try {
    for (const number of together) removals.push(await plant(number));
    const { failed, all } = await execa('npm', ['test', '--', '--bail=1', ...more], { reject: false, all: true });
    if (interrupt.signal.aborted) break;
    const failure = /FAIL .*/.exec(all)?.[0];
    if (failed && failure === undefined) throw new Error(`The tests did not run:\n${all}`);
    console.log(`${together}: ${failure ? `caught, ${failure}` : 'missed'}`);
  } finally {
    for (const remove of removals) remove();
  }
}

import { executeRun, loadCatalogue, runOptions } from 'assay';
import { rulesBroken, violated } from '../support/mutants.js';

// Goal: f traitors cause no violation, and f+1 cause some.

const SIZES = [4, 5, 6, 7];
/**
 * Behaviours of the traitors. With the first two, f+1 traitors can break PBFT together. `random` mixes all behaviours.
 */
const BEHAVIOURS = ['collude', 'equivocate', 'random'];
/**
 * The rules that are violated if correct replicas disagree, and the checkers that fail if a client got a wrong answer.
 */
const AGREEMENT = ['Agreement', 'StateHash'];
const CLIENTS = ['linearizability', 'ledgers'];

/**
 * Shows the limit of PBFT: f traitors can do no harm, and f+1 that collude can. Prints a table:
 * in how many runs of 30 s correct replicas disagreed or a client got a wrong answer, and the first seed that shows it.
 * Exits with 1 if f traitors did harm, or if f+1 colluding ones did none.
 *
 * `npm run bench -- pbft-boundary [runs]`
 */
export default async function pbftBoundary(args: readonly string[]): Promise<void> {
  const runs = Number(args[0] ?? 20);
  const catalogue = await loadCatalogue(process.cwd());
  console.log('| n | traitors | behaviour | runs | replicas disagree | a client is fooled | first seed |');
  console.log('| - | -------- | --------- | ---- | ----------------- | ------------------ | ---------- |');
  for (const nodes of SIZES) {
    for (const traitors of ['f', 'f+1']) {
      for (const behaviour of BEHAVIOURS) {
        const count = { disagree: 0, fooled: 0 };
        let first: number | undefined;
        for (let seed = 1; seed <= runs; seed++) {
          const record = await executeRun(optionsOf(seed, nodes, traitors, behaviour), {
            catalogue,
            signal: new AbortController().signal,
            onProgress: () => {},
          });
          const found = violated(record);
          const disagree = rulesBroken(record, 'pbft-safety').some((rule) => AGREEMENT.includes(rule));
          const fooled = found.some((checker) => CLIENTS.includes(checker));
          if (disagree) count.disagree++;
          if (fooled) count.fooled++;
          if (disagree || fooled) first ??= seed;
        }
        const harmed = count.disagree + count.fooled > 0;
        if (traitors === 'f' ? harmed : behaviour === 'collude' && !harmed) process.exitCode = 1;
        const f = Math.floor((nodes - 1) / 3);
        const number = traitors === 'f' ? f : f + 1;
        console.log(
          `| ${nodes} | ${number} (${traitors}) | ${behaviour} | ${runs} | ${count.disagree} | ${count.fooled} | ${first ?? '–'} |`,
        );
      }
    }
  }
}

function optionsOf(seed: number, nodes: number, traitors: string, behaviour: string) {
  return runOptions({
    system: 'pbft',
    systemOptions: { authentication: seed % 2 === 0 ? 'signatures' : 'macs' },
    backend: 'sim',
    nodes,
    workload: 'register',
    nemeses: [{ name: 'byzantine', options: { behaviour, traitors, duration: '5s', interval: '1s' } }],
    timeLimitMs: 30_000,
    rate: 100,
    seed,
  });
}

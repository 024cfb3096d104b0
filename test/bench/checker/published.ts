import { type CheckOptions, check } from '../../../src/checkers/linearizability-checker/index.js';
import {
  CORPUS_MISSING,
  type Expected,
  expectations,
  withPublished,
} from '../../unit/checkers/linearizability-checker/corpus.js';
import { GENERAL_LIMIT, type Prepared, type Row } from './row.js';

/** Time limit for all etcd logs together. */
const ETCD_MS = 60;

/** Published histories with known verdicts, if they are installed. */
export function publishedRows(): Row[] {
  if (CORPUS_MISSING !== undefined) return [];
  return [etcdLogs(), ...['c01-ok', 'c01-bad', 'c50-ok', 'c50-bad'].map(porcupineLog)];
}

/** All of Jepsen's etcd logs. The row is correct if every log gets its known verdict. */
function etcdLogs(): Row {
  const logs = () =>
    expectations()
      .filter(([file]) => file.startsWith('etcd-jepsen/'))
      .map(([file, expected]) => ({ ...prepared(file, expected), valid: expected.valid }));
  return {
    name: 'etcd logs, all together',
    expected: 'legal',
    operations: 0,
    limit: { ...GENERAL_LIMIT, ms: ETCD_MS },
    prepare() {
      const all = logs();
      return {
        operations: all.reduce((sum, { operations }) => sum + operations, 0),
        check(options) {
          const results = all.map((log) => log.check(options));
          const wrong = all.some(({ valid }, index) => results[index]?.verdict !== (valid ? 'legal' : 'illegal'));
          const algorithms: Record<string, number> = {};
          for (const { effort } of results) {
            for (const [name, count] of Object.entries(effort.algorithms)) {
              algorithms[name] = (algorithms[name] ?? 0) + count;
            }
          }
          return {
            // Here, `legal` means that each log got its published verdict.
            verdict: wrong ? 'illegal' : 'legal',
            partitions: [],
            effort: {
              operations: 0,
              states: results.reduce((sum, { effort }) => sum + effort.states, 0),
              algorithms,
              elapsedMs: 0,
            },
          };
        },
      };
    },
  };
}

/** A log of Porcupine's key-value tests, in which strings grow by appends. */
function porcupineLog(name: string): Row {
  return {
    name: `Porcupine kv ${name}`,
    expected: name.endsWith('ok') ? 'legal' : 'illegal',
    operations: 0,
    limit: GENERAL_LIMIT,
    prepare: () => prepared(`porcupine-kv/${name}.txt`, { model: 'key-value', initial: '' }),
  };
}

/** Reads a published log, and prepares it for checking. */
function prepared(file: string, expected: Omit<Expected, 'valid'>): Prepared {
  return withPublished(file, expected, (model, history) => ({
    operations: history.length,
    check: (options: CheckOptions) => check(model, history, options),
  }));
}

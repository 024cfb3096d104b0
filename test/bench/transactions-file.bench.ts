import { createWriteStream, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { grouped } from '../../src/core/kernel/count.js';
import { Random } from '../../src/core/kernel/random.js';
import { measureValid } from './measure-program.js';

const ROUNDS = 3;
const CLIENTS = 20;
/** As in Elle's generator: keys in use at the same time, appends to each key, and the most steps of a transaction. */
const KEYS = 10;
const APPENDS = 32;
const STEPS = 4;

/**
 * Measures `assay check` of list-append transactions in an EDN file, from the start of the process to the verdict.
 *
 * `npm run bench -- transactions-file [COUNT]`
 */
export default async function transactionsFile(args: readonly string[]): Promise<void> {
  const count = Number(args[0] ?? 1_000_000);
  const folder = mkdtempSync(join(tmpdir(), 'assay-transactions-'));
  try {
    const file = join(folder, 'history.edn');
    await pipeline(Readable.from(historyText(count)), createWriteStream(file));
    console.log(`${grouped(count)} transactions, ${grouped(Math.round(statSync(file).size / 1e6))} MB`);
    for (let round = 0; round < ROUNDS; round++) await measureValid(['check', file]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Clients take turns at random. Each transaction takes effect when it is invoked. */
function* historyText(count: number): Generator<string> {
  const random = new Random(1);
  const lists = Array.from({ length: KEYS }, (_, key) => ({ key, length: 0 }));
  const running: (string | undefined)[] = Array.from({ length: CLIENTS }, () => undefined);
  let keys = KEYS;
  let time = 0;
  let index = 0;
  let begun = 0;
  const line = (type: string, process: number, value: string) =>
    `{:index ${index++}, :time ${time}, :type :${type}, :process ${process}, :f :txn, :value [${value}]}\n`;
  while (index < 2 * count) {
    const process = random.int(0, CLIENTS - 1);
    const answer = running[process];
    time += random.int(1000, 100_000);
    running[process] = undefined;
    if (answer !== undefined) yield line('ok', process, answer);
    else if (begun < count) {
      begun++;
      const steps = Array.from({ length: random.int(1, STEPS) }, () => {
        const list = random.pick(lists);
        const { key, length } = list;
        if (random.chance(0.5)) return [`[:r ${key} nil]`, `[:r ${key} [${firstNumbers(length)}]]`];
        const append = `[:append ${key} ${++list.length}]`;
        if (list.length === APPENDS) Object.assign(list, { key: keys++, length: 0 });
        return [append, append];
      });
      running[process] = steps.map(([, found]) => found).join(' ');
      yield line('invoke', process, steps.map(([asked]) => asked).join(' '));
    }
  }
}

function firstNumbers(length: number): string {
  return Array.from({ length }, (_, index) => index + 1).join(' ');
}

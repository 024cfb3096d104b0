import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Random } from '../../src/core/kernel/random.js';
import { measureValid } from './measure-program.js';

const OPERATIONS = 1_000_000;
const PROCESSES = 5;
const ROUNDS = 3;

/**
 * Measures `assay check` of a file with 1,000,000 operations on one register in Jepsen's format. Take the lowest figures of
 * the three rounds, because other work on the machine can only increase them.
 *
 * `npm run bench -- reading`
 */
export default async function readingBench(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-reading-'));
  try {
    const file = join(folder, 'history.edn');
    writeHistory(file);
    for (let round = 0; round < ROUNDS; round++) await measureValid(['check', file]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Writes reads, writes and compare-and-sets of few values by concurrent clients. Each operation takes effect when it
 * returns.
 */
function writeHistory(path: string): void {
  const file = openSync(path, 'w');
  const random = new Random(7);
  const running: (readonly [f: string, argument: readonly number[]])[] = [];
  let held: number | undefined;
  let time = 3_000_000_000;
  let index = 0;
  let text = '';
  const write = (type: string, f: string, value: string, process: number) => {
    time += 20_000 + random.int(0, 50_000);
    text += `{:type :${type}, :f :${f}, :value ${value}, :process ${process}, :time ${time}, :index ${index++}}\n`;
  };
  for (let operation = 0; operation < OPERATIONS + PROCESSES; operation++) {
    const process = operation % PROCESSES;
    const [f, [first = 0, second = 0] = []] = running[process] ?? [];
    if (f === 'read') write('ok', f, `${held ?? 'nil'}`, process);
    else if (f === 'write') {
      held = first;
      write('ok', f, `${first}`, process);
    } else if (f === 'cas') {
      write(held === first ? 'ok' : 'fail', f, `[${first} ${second}]`, process);
      if (held === first) held = second;
    }
    if (operation >= OPERATIONS) continue;
    const next = (['read', 'read', 'write', 'cas'] as const)[random.int(0, 3)] as string;
    const argument = [random.int(0, 4), random.int(0, 4)];
    running[process] = [next, argument];
    write(
      'invoke',
      next,
      next === 'read' ? 'nil' : next === 'write' ? `${argument[0]}` : `[${argument.join(' ')}]`,
      process,
    );
    if (text.length > 1 << 20) {
      writeSync(file, text);
      text = '';
    }
  }
  writeSync(file, text);
  closeSync(file);
}

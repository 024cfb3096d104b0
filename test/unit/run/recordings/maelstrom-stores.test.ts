import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { checkFile } from '../../../../src/run/recordings/check-history.js';

const root = mkdtempSync(join(tmpdir(), 'assay-stores-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

type Row = readonly [process: number | string, type: string, f: string, value: string];

const FORMS: Readonly<Record<string, (row: Row, index: number) => string>> = {
  'history.edn': ([process, type, f, value], index) =>
    `{:index ${index}, :time ${index + 1}000000, :type :${type}, :process ${process}, :f :${f}, :value ${value}}`,
  'history.txt': ([process, type, f, value]) => `${process}\t:${type}\t:${f}\t${value}`,
};

describe.each(Object.entries(FORMS))("Maelstrom's stored %s", (file, form) => {
  async function check(rows: readonly Row[]) {
    const store = mkdtempSync(join(root, 'store-'));
    const folder = join(store, 'workload', '20250102T030405.678Z');
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, file), `${rows.map(form).join('\n')}\n`);
    const { model, verdict } = await checkFile(store, { catalogue: () => loadCatalogue(root), budgetMs: 10_000 });
    return `${model} ${verdict}`;
  }

  it.each([
    ['"Please echo 7"', 'echo valid'],
    ['"Please echo 8"', 'echo invalid'],
    ['nil', 'echo invalid'],
  ])('with the echo %s is %s', async (echo, expected) => {
    const rows: Row[] = [
      [0, 'invoke', 'echo', '"Please echo 7"'],
      [0, 'ok', 'echo', `{:type "echo_ok", :echo ${echo}, :in_reply_to 1}`],
    ];
    expect(await check(rows)).toBe(expected);
  });

  it.each([
    ['"n0-1"', '"n1-1"', 'valid'],
    ['"n0-1"', '"n0-1"', 'invalid'],
    ['["n0" 1]', '["n1" 1]', 'valid'],
    ['["n0" 1]', '["n0" 1]', 'invalid'],
    ['{:node 1, :n 2}', '{:n 2, :node 1}', 'invalid'],
    ['1', '"1"', 'valid'],
    ['7213456789012345601', '7213456789012345602', 'valid'],
    ['17213456789012345601N', '17213456789012345602N', 'valid'],
    ['7213456789012345601', '7213456789012345601', 'invalid'],
  ])('with the ids %s and %s is %s', async (first, second, verdict) => {
    const rows: Row[] = [
      [0, 'invoke', 'generate', 'nil'],
      [':nemesis', 'info', 'start-partition', ':one'],
      [1, 'invoke', 'generate', 'nil'],
      [0, 'ok', 'generate', first],
      [1, 'ok', 'generate', second],
    ];
    expect(await check(rows)).toBe(`unique-ids ${verdict}`);
  });
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { openSeal } from '../../../../src/campaign/certificate/seal.js';
import { readCampaign } from '../../../../src/results/store/open-campaign.js';
import { parseRecord } from '../../../../src/results/store/parse-record.js';
import { RunFolder } from '../../../../src/results/store/results.js';
import { readScheduleFile } from '../../../../src/results/store/schedule-file.js';

const nested = (depth: number) => '['.repeat(depth) + ']'.repeat(depth);

it('a record may be nested 100 levels deep, and no deeper', () => {
  expect(parseRecord(nested(100))).toBeInstanceOf(Array);
  expect(() => parseRecord(nested(101))).toThrow('nested more than 100 levels deep');
});

it('brackets and quotes in strings do not count as levels', () => {
  const text = fc.string({ unit: fc.constantFrom('[', '{', '"', '\\'), minLength: 200, maxLength: 400 });
  fc.assert(
    fc.property(fc.array(text), (texts) => {
      expect(parseRecord(JSON.stringify(texts))).toEqual(texts);
    }),
  );
});

it.each<[string, (folder: RunFolder, file: string) => unknown]>([
  ['run.json', (folder) => folder.readRecord()],
  ['campaign.json', (_, file) => readCampaign(file)],
  ['schedule.json', (_, file) => readScheduleFile(file)],
  ['certificate.json', (_, file) => openSeal(file, Buffer.from(nested(20_000)))],
])('a deeply nested %s is refused with its name and the limit', async (name, read) => {
  const folder = new RunFolder(mkdtempSync(join(tmpdir(), 'assay-nested-')));
  onTestFinished(() => rmSync(folder.path, { recursive: true, force: true }));
  writeFileSync(folder.file(name), nested(20_000));
  await expect((async () => read(folder, folder.file(name)))()).rejects.toMatchObject({
    code: 'bad-file',
    message: expect.stringMatching(`${name}.*more than 100 levels`),
  });
});

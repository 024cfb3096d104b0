import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { recordedFile } from '../../../../src/core/reading/recorded-file.js';
import { compress } from '../../../../src/results/store/compress.js';

let folder: string;
let path: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'assay-compress-'));
  path = join(folder, 'history.ndjson');
  writeFileSync(path, '{"kind":"note"}\n');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe('a recorded file', () => {
  it('stays where it is until its compressed form replaces it', async () => {
    const replaceOriginal = await compress(path);
    expect(recordedFile(path)).toBe(path);
    replaceOriginal();
    expect(existsSync(path)).toBe(false);
    expect(recordedFile(path)).toBe(`${path}.gz`);
    expect(gunzipSync(readFileSync(`${path}.gz`)).toString()).toBe('{"kind":"note"}\n');
  });

  it('stays as it is if its compressed form cannot be written', async () => {
    mkdirSync(`${path}.gz.tmp`);
    (await compress(path))();
    expect(readFileSync(recordedFile(path), 'utf8')).toBe('{"kind":"note"}\n');
  });

  it('is named without the suffix if it does not exist', () => {
    expect(recordedFile(join(folder, 'trace.ndjson'))).toBe(join(folder, 'trace.ndjson'));
  });
});

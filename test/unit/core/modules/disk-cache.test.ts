import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { CACHE_VARIABLE, cachedOnDisk } from '../../../../src/core/modules/disk-cache.js';
import { temporaryFolder } from '../../../support/program.js';

afterEach(() => vi.unstubAllEnvs());

it('a value is computed again only for another version, or if the cache is broken', () => {
  const folder = temporaryFolder();
  vi.stubEnv(CACHE_VARIABLE, folder);
  let computed = 0;
  const get = (version: string) => cachedOnDisk('name', version, () => ++computed);
  expect([get('a'), get('a'), get('b'), get('b')]).toEqual([1, 1, 2, 2]);
  const [file = '', ...others] = readdirSync(join(folder, 'computed')).map((name) => join(folder, 'computed', name));
  expect(others).toEqual([]);
  writeFileSync(file, '{"sta');
  expect([get('b'), get('b')]).toEqual([3, 3]);
  vi.stubEnv(CACHE_VARIABLE, file);
  expect([get('b'), get('b')]).toEqual([4, 5]);
});

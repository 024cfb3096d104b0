import { mkdirSync, readdirSync, statSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { CACHE_VARIABLE, cachedByFiles, cachedOnDisk } from '../../../../src/core/modules/disk-cache.js';
import { temporaryFolder } from '../../../support/program.js';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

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

it('nothing is kept of a file so young that a second write might leave its times as they are', () => {
  const folder = temporaryFolder();
  vi.stubEnv(CACHE_VARIABLE, folder);
  const file = join(folder, 'program');
  let computed = 0;
  const getAtAge = (ms: number) => {
    vi.spyOn(Date, 'now').mockReturnValue(statSync(file).ctimeMs + ms);
    return cachedByFiles('name', [file], () => ++computed);
  };
  writeFileSync(file, 'one');
  expect([1000, 1000, 9000, 9000].map(getAtAge)).toEqual([1, 2, 3, 3]);
  writeFileSync(file, 'other');
  expect(getAtAge(9000)).toBe(4);
});

it('the oldest values make room for new ones', () => {
  const folder = join(temporaryFolder(), 'computed');
  vi.stubEnv(CACHE_VARIABLE, join(folder, '..'));
  mkdirSync(folder);
  for (const [seconds, name] of ['older', 'newer'].entries()) {
    writeFileSync(join(folder, name), '');
    truncateSync(join(folder, name), 200 * 2 ** 20);
    utimesSync(join(folder, name), seconds, seconds);
  }
  cachedOnDisk('name', 1, () => 1);
  expect(readdirSync(folder).sort()).toEqual([expect.stringMatching(/^[\da-f]{64}$/), 'newer']);
});

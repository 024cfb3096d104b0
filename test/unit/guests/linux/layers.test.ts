import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect, it } from 'vitest';

const SOURCES = 'src/guests/linux/supervisor';

/** From the lowest. The files that lie in no folder come last. */
const LAYERS = [
  'base',
  'vdso',
  'java',
  'x64',
  'arm64',
  'wire',
  'tracing',
  'loops',
  'entries',
  'inspection',
  'descriptors',
  'time',
  'processes',
  'proc',
  'files',
  'sockets',
  'shortcuts',
  'calls',
  'box',
];

const files = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' }).filter((name) => /\.[ch]$/.test(name));
const textOf = (file: string) => readFileSync(join(SOURCES, file), 'utf8');
const layerOf = (file: string) => (file.includes('/') ? LAYERS.indexOf(file.split('/')[0] as string) : LAYERS.length);

it("the supervisor's files include only their own layer and lower ones", () => {
  const upwards = files.flatMap((file) =>
    [...textOf(file).matchAll(/^#include "(.*)"/gm)]
      .map(([, name]) => posix.join(posix.dirname(file), name as string))
      .filter((included) => layerOf(file) < 0 || layerOf(included) > layerOf(file))
      .map((included) => `${file} → ${included}`),
  );
  expect(files.length).toBeGreaterThan(40);
  expect(upwards).toEqual([]);
});

it('no handler takes an argument by its number', () => {
  const numbering = files.filter((file) => /args\[[0-5]\]/.test(textOf(file)));
  expect(numbering.sort()).toEqual([
    'arm64/instructions.c',
    'calls/older.c',
    'tracing/tracing.h',
    'vdso/shortcuts.c',
    'x64/instructions.c',
    'x64/registers.c',
  ]);
});

it('only the folders of the processors know which one it is', () => {
  const shared = files.filter((file) => !/^(x64|arm64)\//.test(file));
  expect(shared.filter((file) => /^#\s*(el)?if|__asm__|#include ".*(x64|arm64)\//m.test(textOf(file)))).toEqual([]);
});

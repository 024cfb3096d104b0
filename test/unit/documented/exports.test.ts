import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { PACKAGE_ROOT } from '../../support/program.js';
import { SHOWN_CODE } from './shown.js';

/** These two export nothing, and change the process that imports them. */
const HOOKS = ['assay/typescript', 'assay/vitest'];

const manifest: { exports: Record<string, { default?: string }> } = JSON.parse(
  readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8'),
);

/** The values that each module of the package exports. */
const exported = new Map<string, string[]>();
for (const [path, { default: built }] of Object.entries(manifest.exports)) {
  const module = `assay${path.slice(1)}`;
  if (!built || HOOKS.includes(module)) continue;
  const source = join(PACKAGE_ROOT, built.replace(/^\.\/dist(.+)\.js$/, '.$1.ts'));
  exported.set(module, Object.keys(await import(source)).sort());
}

/** The values that the code imports from the package, as `assay/plugin defineSystem`. */
function importsIn(code: string): string[] {
  return [...code.matchAll(/import \{([\w\s,]+)\} from '(assay[\w/-]*)'/g)].flatMap(([, list = '', module]) =>
    list.split(',').flatMap((item) => {
      const [name] = item.trim().split(' ');
      return name && name !== 'type' ? `${module} ${name}` : [];
    }),
  );
}

const all = [...exported].flatMap(([module, names]) => names.map((name) => `${module} ${name}`));
const shownCode = [...SHOWN_CODE.values()].join('\n');
const shownWords = new Set(shownCode.match(/\w+/g));
const isShown = (entry: string): boolean => shownWords.has(entry.replace(/.* /, ''));

describe('the package', () => {
  it('exports what the manual, its examples and the templates import', () => {
    const imports = importsIn(shownCode);
    expect(imports).toEqual(expect.arrayContaining(['assay/plugin defineSystem', 'assay/spec checkModel']));
    expect(imports.filter((entry) => !all.includes(entry))).toEqual([]);
  });

  // The manual names most helpers without importing them. A name that leaves the list needs its step in CHANGELOG.md.
  it('exports each value that users were shown', () => {
    const listed = readFileSync(new URL('exports.txt', import.meta.url), 'utf8')
      .trim()
      .split('\n');
    expect(listed).toContain('assay/plugin httpClient');
    expect(listed.filter((entry) => !all.includes(entry) || !isShown(entry))).toEqual([]);
  });
});

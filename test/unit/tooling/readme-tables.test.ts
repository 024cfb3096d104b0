import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { manualPages, readmeTables, withTables } from '../../../.tooling/readme-tables.js';
import { nightly } from '../../support/nightly.js';
import { PACKAGE_ROOT } from '../../support/program.js';

const tables = await readmeTables();
const pages = manualPages();
const textOf = (path: string) => readFileSync(join(PACKAGE_ROOT, path), 'utf8');

describe('the pages of the manual', () => {
  it.each(pages)('%s has the tables that the code makes (npm run docs)', (path) => {
    expect(withTables(textOf(path), tables)).toBe(textOf(path));
  });

  it('show every table somewhere', () => {
    const shown = pages.flatMap((path) => [...textOf(path).matchAll(/<!-- table: (\S+) -->/g)].map(([, name]) => name));
    expect([...new Set(shown)].sort()).toEqual([...tables.keys()].sort());
  });

  it.each(pages)('%s links to files and headings that exist', (path) => {
    const text = textOf(path).replace(/```[\s\S]*?```/g, '');
    for (const [, link = ''] of text.matchAll(/\]\(([^)\s]+)\)/g)) {
      if (/^[a-z]+:/.test(link)) continue;
      const [file, heading] = link.split('#');
      const target = file ? join(dirname(path), file) : path;
      expect(existsSync(join(PACKAGE_ROOT, target)), `${path} links to ${link}`).toBe(true);
      if (heading) expect(headingsOf(target), `${path} links to ${link}`).toContain(heading);
    }
  });

  nightly(it)('are all in the package, with their pictures', () => {
    const packed = execFileSync('npm', ['pack', '--dry-run', '--ignore-scripts', '--json'], { cwd: PACKAGE_ROOT });
    const [{ files }] = JSON.parse(packed.toString()) as [{ files: { path: string }[] }];
    const pictures = pages.flatMap((page) =>
      [...textOf(page).matchAll(/!\[[^\]]*\]\((\S+)\)/g)].map(([, picture = '']) => join(dirname(page), picture)),
    );
    expect(pictures).not.toEqual([]);
    expect(files.map(({ path }) => path)).toEqual(expect.arrayContaining([...pages, ...pictures]));
  });

  it('reject a table that does not exist, and one without an end', () => {
    expect(() => withTables('<!-- table: moons --> <!-- end -->', tables)).toThrow('no table "moons"');
    expect(() => withTables('<!-- table: models --> rows', tables)).toThrow('"models" has no <!-- end -->');
    expect(() => withTables('<!-- table: models --> <!-- table: formats --> <!-- end -->', tables)).toThrow('"models"');
  });
});

/** The anchors that GitHub gives to a page's headings. */
function headingsOf(path: string): string[] {
  return [...textOf(path).matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import sax from 'sax';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runJunit } from '../../../../src/results/report/junit.js';
import { renderHtml } from '../../../../src/results/report/run-html.js';
import { renderVerdict } from '../../../../src/results/report/terminal.js';
import { RunFolder } from '../../../../src/results/store/results.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { writeSampleRun } from './sample-run.js';

/**
 * A string that ends a script, loads an image, clears the terminal, sets its title, reverses the text direction, and
 * names a path.
 */
const HOSTILE =
  '</script><img src=x onerror=alert(1)>]]>"\'&\u001b[2J\u001b]0;owned\u0007\u202e\u009b2J ../../etc/passwd';

describe('hostile names and values', () => {
  let root: string;
  let folder: string;
  let record: RunRecord;

  beforeAll(() => {
    root = mkdtempSync(join(tmpdir(), 'assay-hostile-'));
    const sample = writeSampleRun(join(root, 'run'), { verdict: 'invalid', seconds: 2, text: HOSTILE });
    folder = sample.folder;
    const { options } = sample.record;
    record = {
      ...sample.record,
      options: { ...options, system: `raft${HOSTILE}`, workload: HOSTILE, systemOptions: { reads: HOSTILE } },
      facts: { ...sample.record.facts, [HOSTILE]: HOSTILE },
      replay: `npx --no assay run ${HOSTILE}`,
    };
    new RunFolder(folder).writeRecord(record);
  });
  afterAll(() => rmSync(root, { recursive: true, force: true }));

  it('are text on the page', async () => {
    const files = readdirSync(folder);
    const page = await renderHtml(folder);
    expect(page).not.toMatch(/<img/);
    expect(page.match(/<script/g)).toHaveLength(2);
    expect(page).toContain('&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;');
    expect(readdirSync(folder)).toEqual(files);
  });

  it('do not control the terminal', () => {
    const text = renderVerdict(record);
    expect(text.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202a-\u202e\u2066-\u2069]/u);
    expect(text).toContain('\\x1b[2J');
  });

  it('leave JUnit XML well-formed', () => {
    const xml = runJunit(record);
    expect(xml).not.toContain('<img');
    expect(xml.replace(/="[^"]*"/g, '')).not.toContain(']]>');
    expect(() => sax.parser(true).write(xml).close()).not.toThrow();
    expect(xml.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
    const names = [...xml.matchAll(/<\/?([a-z-]+)/g)].map(([, name]) => name);
    expect(new Set(names)).toEqual(new Set(['testsuites', 'testsuite', 'testcase', 'failure', 'system-out']));
    expect(xml).toContain('&lt;/script&gt;&lt;img');
  });

  it('survive in JSON unchanged', async () => {
    expect(await new RunFolder(folder).readRecord()).toEqual(record);
    expect(existsSync(join(root, 'etc'))).toBe(false);
  });
});

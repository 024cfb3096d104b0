import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { checkOwnTrace } from '../../../../src/run/recordings/check-own-trace.js';
import { temporaryFolder } from '../../../support/program.js';
import { passing } from '../../conformance/spec/relay.js';

const RELAY = fileURLToPath(new URL('../../conformance/spec/relay.ts', import.meta.url));
const ROUND = [...passing('a', 'b', 1), ...passing('b', 'c', 2), ...passing('c', 'a', 3)];
const lines = (events: readonly object[], end = '\n'): string =>
  events.map((each) => JSON.stringify(each) + end).join('');

function check(files: Readonly<Record<string, string | Buffer>>, size?: number) {
  const folder = temporaryFolder();
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return checkOwnTrace(
    Object.keys(files).map((name) => join(folder, name)),
    RELAY,
    size,
  );
}

describe("trace files and a user's specification", () => {
  const of = (id: string) => ROUND.filter(({ node }) => node === id);

  it('reads one file for each node, with a BOM, CRLF, blank lines or gzip', async () => {
    const files = {
      'c.gz': gzipSync(lines(of('c'))),
      b: `\uFEFF${lines(of('b'), '\r\n\r\n')}`,
      a: lines(of('a')).trim(),
    };
    expect(await check(files)).toMatchObject({ verdict: 'valid', events: 9, nodes: ['a', 'b', 'c'] });
  });

  it('reads UTF-16', async () => {
    expect(await check({ t: Buffer.from(`\uFEFF${lines(ROUND)}`, 'utf16le') })).toMatchObject({ verdict: 'valid' });
  });

  it('is unknown if JavaScript would round an integer, unless that is a clock', async () => {
    const withField = (name: string) => check({ t: lines(ROUND).replace('{', `{"${name}":9007199254740993,`) });
    expect((await withField('ballot')).checks).toMatchObject([
      { verdict: 'unknown', summary: expect.stringContaining('t, line 1 has 9007199254740993') },
    ]);
    expect(await withField('ts')).toMatchObject({ verdict: 'valid' });
  });

  it('gives the file and line of a refused event', async () => {
    const { checks } = await check({
      a: lines(of('a')),
      b: `\n${lines([...of('b'), passing('b', 'c', 4)[0]])}`,
      c: lines(of('c')),
    });
    expect(checks[0]?.summary).toMatch(/b recorded Pass .*\/b, line 5\)/);
  });

  it('takes the nodes and their order from a header, or their number from an option', async () => {
    const header = { kind: 'header', nodes: ['b', 'a', 'silent'] };
    expect(await check({ t: lines([header, ...passing('b', 'a', 1)]) })).toMatchObject({
      verdict: 'valid',
      nodes: header.nodes,
    });
    expect((await check({ t: lines(passing('n1', 'n3', 1)) }, 3)).nodes).toEqual(['n1', 'n2', 'n3']);
    await expect(check({ t: lines([header, ...ROUND]) })).rejects.toThrow('line 5: c is not one of the nodes');
    await expect(check({ t: lines([{ ...header, nodes: ['a', 'a'] }]) })).rejects.toThrow(
      'line 1 is not a valid header',
    );
  });

  it('names the line that is no event', async () => {
    await expect(check({ t: `${lines(ROUND)}oops\n` })).rejects.toThrow('line 10 is not JSON');
    await expect(check({ t: lines([{ node: 'a' }]) })).rejects.toThrow('line 1: the event needs a "name"');
  });
});

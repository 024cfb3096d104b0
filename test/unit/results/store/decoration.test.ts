import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { HistoryFormat } from '../../../../src/checkers/importers/formats.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { openHistory } from '../../../../src/results/store/history-reader.js';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'assay-dress-'));
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

async function read(content: string | Uint8Array) {
  const file = join(folder, 'history');
  writeFileSync(file, content);
  const history = await openHistory(file);
  const events: RunEvent[] = [];
  for await (const batch of history.batches) events.push(...batch);
  return { format: history.format, events, notes: history.notes() };
}

/** Operations in each format, with values that a careless clean-up would damage. */
const SAMPLES: Readonly<Record<HistoryFormat, string>> = {
  assay: `{"kind":"invoke","timeUs":1,"process":0,"f":"write","key":"k | 1","value":"é 2026-03-02T10:00:00Z {"}
{"kind":"ok","timeUs":2,"process":0,"f":"write","key":"k | 1","value":"é 2026-03-02T10:00:00Z {"}
`,
  'jepsen-edn': `{:process 0, :type :invoke, :f :write, :value "é  a | b ; {", :time 1000, :index 0}
{:process 0, :type :ok, :f :write, :value "é  a | b ; {", :time 2000, :index 1}
`,
  'jepsen-log':
    '0\t:invoke\t:write\t"é  a | b"\n0\t:ok\t:write\t"é  a | b"\n1\t:invoke\t:read\tnil\n1\t:fail\t:read\t:none\n',
  'elle-json': `[{"process":0,"type":"invoke","f":"write","value":"é  a | b","time":1000},
 {"process":0,"type":"ok","f":"write","value":"é  a | b","time":2000}]
`,
  'etcd-robustness': `{
  "ClientId": 1,
  "Input": {"Type": "range", "Range": {"Start": "é | b", "End": "", "Limit": 0, "Revision": 0}},
  "Call": 1000, "Output": {"Range": {"KVs": [], "Count": 0}, "Revision": 1, "Error": ""},
  "Return": 2000
}
`,
};

const eachLine = (text: string, dress: (line: string) => string) =>
  text
    .split('\n')
    .map((line) => (line === '' ? line : dress(line)))
    .join('\n');
const utf16 = (text: string, bigEndian = false) => {
  const bytes = Buffer.from(text, 'utf16le');
  return bigEndian ? bytes.swap16() : bytes;
};

const PREFIXES = {
  'docker compose logs': 'node1-1  | ',
  'docker compose logs -t': 'node1-1  | 2026-03-02T10:00:00.123456789Z ',
  'docker logs -t': '2026-03-02T10:00:00.123456789Z ',
  'kubectl logs --prefix': '[pod/client-0/client] ',
  'kubectl logs --prefix --timestamps': '[pod/client-0/client] 2026-03-02T10:00:00.123456789+01:00 ',
  'files of a container runtime': '2026-03-02T10:00:00.123456789Z stdout F ',
  journald: 'Mar  2 10:00:00 host client[17]: ',
  'journald in ISO': '2026-03-02T10:00:00+0100 host client[17]: ',
  'journald since boot': '[   12.345678] host client[17]: ',
  syslog: '<14>1 2026-03-02T10:00:00Z host client 17 - - ',
} as const;

const DRESSES: Readonly<Record<string, (text: string) => string | Uint8Array>> = {
  'a byte-order mark': (text) => `\ufeff${text}`,
  'UTF-16 with a mark': (text) => utf16(`\ufeff${text}`),
  'big-endian UTF-16 with a mark': (text) => utf16(`\ufeff${text}`, true),
  'Windows line ends': (text) => text.replaceAll('\n', '\r\n'),
  'empty lines': (text) => `\n\n${text.replaceAll('\n', '\n\n')}`,
  'spaces at line ends': (text) => text.replaceAll('\n', '  \t\n'),
  'no line end at the end': (text) => text.trimEnd(),
  'a title': (text) => `The history of run 7 (etcd)\n===\n\n${text}`,
  'a prompt': (text) => `[root@control ~]$ cat history\n${text}`,
  'colours around each line': (text) => eachLine(text, (line) => `\x1b[0;32m${line}\x1b[0m`),
  ...Object.fromEntries(
    Object.entries(PREFIXES).map(([name, prefix]) => [
      `prefixes of ${name}`,
      (text: string) => eachLine(text, (line) => prefix + line),
    ]),
  ),
};

describe.each(Object.keys(SAMPLES) as HistoryFormat[])('a history in %s', (format) => {
  it.each(Object.keys(DRESSES))('is the same with %s', async (dress) => {
    const sample = SAMPLES[format];
    const { events } = await read(sample);
    expect(events.length).toBeGreaterThan(1);
    const dressed = await read((DRESSES[dress] as (text: string) => string)(sample));
    expect(dressed.format).toBe(format);
    // Ignore the times of a `jepsen-log`: it has none of its own, so it takes those of the log collector.
    const times = format === 'jepsen-log' ? { timeUs: 0 } : {};
    expect(dressed.events.map((event) => ({ ...event, ...times }))).toEqual(
      events.map((event) => ({ ...event, ...times })),
    );
  });
});

describe('the text of a history', () => {
  const edn = SAMPLES['jepsen-edn'];

  it('keeps the colour codes inside a value', async () => {
    const { events } = await read(edn.replaceAll('a | b', '\x1b[31mred\x1b[0m'));
    expect(events[0]).toMatchObject({ value: 'é  \x1b[31mred\x1b[0m ; {' });
  });

  it('keeps the line ends inside a value', async () => {
    const long = edn.replaceAll('a | b', 'a\r\nb');
    expect((await read(long)).events[0]).toMatchObject({ value: 'é  a\r\nb ; {' });
  });

  it('in an old code page is rejected, so that different values do not become equal', async () => {
    const write = (value: string) =>
      `{:process 0, :type :invoke, :f :write, :value "${value}"}\n{:process 0, :type :ok}\n`;
    await expect(read(Buffer.from(write('e') + write('é') + write('è'), 'latin1'))).rejects.toThrow(
      'line 3 has bytes that are not UTF-8',
    );
  });

  it('may be cut off within a character of its last record', async () => {
    const { events, notes } = await read(
      Buffer.from(`${edn}{:process 7, :type :invoke, :f :write, :value "é`).subarray(0, -1),
    );
    expect(events).toEqual((await read(edn)).events);
    expect(notes.join()).toContain('cut off');
  });

  it('has errors that name the line of the file, also with a title above the records', async () => {
    await expect(read(`A title\n\n${edn}{:process 1, :f :read}\n`)).rejects.toThrow(/line 5, column 1: .*needs a type/);
    await expect(read(eachLine(`A title\n${edn}{:process 1, :f :read}\n`, (line) => `n1 | ${line}`))).rejects.toThrow(
      /line 4, column 1: .*needs a type/,
    );
  });

  it('may have a logger’s own words before each record', async () => {
    const { events, notes } = await read(
      `10:00:00 [main] INFO  app - starting\n${eachLine(edn, (line) => `10:00:01 [main] INFO  app - did ${line}`)}`,
    );
    expect(events).toEqual((await read(edn)).events);
    expect(notes.join()).toContain('skipped 1 line without an operation');
  });
});

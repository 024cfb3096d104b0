import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { findTlc } from '../../../../src/conformance/tla/find-tlc.js';
import { loadError } from '../../../../src/conformance/tla/load-error.js';
import { GeneratedModel, type ModelOptions } from '../../../../src/conformance/tla/model.js';
import { parseState } from '../../../../src/conformance/tla/printed-state.js';
import { Sources } from '../../../../src/conformance/tla/sources.js';
import { StepResolver } from '../../../../src/conformance/tla/steps.js';
import { TlcOutput } from '../../../../src/conformance/tla/tlc-output.js';
import { findTraceFileSetting, mergeByClock, stepOf } from '../../../../src/conformance/tla/trace-module.js';
import { temporaryFolder } from '../../../support/program.js';
import { checked, moduleWith } from './support.js';

const BODY = "CONSTANTS N, Node\nVARIABLE x\nInit == x = 0\nNext == x' = N\nSmall == x < 3\nOther == TRUE";
const CONFIG = `SPECIFICATION Spec \\* INVARIANT InComment
CONSTANTS N = 3 Node = {{a}, {"VIEW"}}
SYMMETRY Perms CONSTRAINT Bound
INVARIANTS Small (* and (* no *) more *)`;

function modelOf(options: ModelOptions, use: 'search' | 'follow' = 'follow'): GeneratedModel {
  return new GeneratedModel(new Sources(moduleWith(BODY, { 'My.cfg': CONFIG })), options, use);
}
const words = (text: string) => text.trim().replace(/\s+/g, ' ');

function touch(...parts: string[]): string {
  const file = join(...parts);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, '');
  return file;
}

describe('TLC is found', () => {
  it("in the newest of the editor's extensions, with the community's modules", () => {
    const home = temporaryFolder();
    const tools = (version: string) => join(home, `.vscode/extensions/tlaplus.vscode-ide-${version}/tools`);
    touch(tools('2025.9.1'), 'tla2tools.jar');
    const jars = ['tla2tools.jar', 'CommunityModules-deps.jar'].map((name) => touch(tools('2025.10.1'), name));
    expect(findTlc({}, home)).toEqual({ java: 'java', jars, libraries: [] });
  });

  it('by TLA2TOOLS, which may add folders, and must not name a missing file', () => {
    const home = temporaryFolder();
    const jar = touch(home, 'tlc.jar');
    expect(findTlc({ TLA2TOOLS: jar + delimiter + home }, home)).toMatchObject({ jars: [jar], libraries: [home] });
    expect(() => findTlc({ TLA2TOOLS: join(home, 'gone.jar') }, home)).toThrow('gone.jar, which does not exist');
  });
});

describe('the configuration that Assay writes', () => {
  it('drops for a trace what only shapes a search, and keeps the lines of the rest', () => {
    const { configuration, checked } = modelOf({});
    expect(words(configuration)).toBe('SPECIFICATION Spec CONSTANTS N = 3 Node = {{a}, {"VIEW"}} INVARIANTS Small');
    expect(configuration.split('\n')[3]).toMatch(/^INVARIANTS/);
    expect(checked).toEqual(['Small']);
    expect(modelOf({}, 'search').configuration).toContain('SYMMETRY Perms CONSTRAINT Bound');
  });

  it('has the options in place of what they replace', () => {
    const model = modelOf({ constants: { Node: '{n1, n2}', N: '1..4' }, invariants: ['Other'], step: 'Next' });
    expect(words(model.configuration)).toBe(
      'CONSTANTS CONSTANT Node = {n1, n2} CONSTANT N <- Given_N INIT Init NEXT Next INVARIANT Other',
    );
    expect(model.module).toContain('EXTENDS My, Integers\nGiven_N == 1..4\n');
  });

  it('is refused for a name that the module lacks', () => {
    expect(() => modelOf({ constants: { M: '3' } })).toThrow('has nothing called "M"');
  });
});

it('a quote has the text between two positions, without comments, also after a tab', () => {
  const sources = new Sources(moduleWith('A ==\t/\\ x > 1 \\* why\n\t/\\ y'));
  expect(sources.textOf({ module: 'My', span: [2, 12, 3, 12] })).toBe('x > 1 /\\ y');
});

describe('an event', () => {
  const description = {
    variables: ['log'],
    actions: [],
    picks: ['v'],
    invariants: [],
    hasLiveness: false,
    parameters: { 'M!Send': ['from', 'to'] },
  };
  const resolved = (event: object) =>
    new StepResolver(description, { module: 'My', init: 'Init', step: 'Next' }).ofFiles(
      [
        [
          { action: 'Next', place: 'line 1' },
          { action: 'Send', place: 'line 2', ...event },
        ],
      ],
      'the start',
    ).others[0]?.[1]?.request;

  it('may name the action of an instance briefly, and only some arguments', () => {
    expect(resolved({ args: { to: 'b' }, state: { 'log["a b"][2].term': 1 } })).toMatchObject({
      action: ['M!Send'],
      args: { 1: 'b' },
      observed: [{ variable: 0, keys: ['a b', '2', 'term'], value: 1 }],
    });
  });

  it.each([
    [{ action: 'Sned' }, 'Next of My takes no action "Sned"'],
    [{ action: 'Init' }, 'only the first event of a file may be Init'],
    [{ args: ['a'] }, 'Send takes 2 arguments (from, to), but the event has 1'],
    [{ args: { too: 'a' } }, 'Send takes 2 arguments (from, to), but the event has too'],
    [{ state: { logs: 1 } }, 'the module My has no variable "logs"'],
    [{ picks: { w: 1 } }, 'the module My has no \\E with the variable "w"'],
  ])('%j is an error with its place', (event, message) => {
    expect(() => resolved(event)).toThrow(`line 2: ${message}`);
  });
});

describe("TLC's output", () => {
  it('gives states as JSON, unless a value is not written out', () => {
    expect(parseState('/\\ x = <<-1, "a\\"b", TRUE>>\n/\\ y = (n1 :> 1..2 @@\n n2 :> [f |-> {}])')).toEqual({
      x: [-1, 'a"b', true],
      y: {
        '#map': [
          ['n1', { '#set': [1, 2] }],
          ['n2', { f: { '#set': [] } }],
        ],
      },
    });
    expect(parseState('x = SUBSET Nat')).toBeUndefined();
  });

  it('shows a lack of memory', () => {
    const output = new TlcOutput();
    output.read('@!@!@STARTMSG 1001:1 @!@!@\nJava ran out of memory.\n@!@!@ENDMSG 1001 @!@!@\n');
    expect(output.shortage).toMatch(/^TLC ran out of memory/);
  });

  it('gives the file and place of a syntax error', () => {
    const printed =
      'Parsing file /a/My.tla\n***Parse Error***\nEncountered "==" at line 4, column 6\n\nResidual stack trace follows:\nModule';
    const output = new TlcOutput();
    output.read(printed);
    expect(loadError(modelOf({}), output, 'failed').message).toMatch(/My\.tla: Encountered "==" at line 4, column 6$/);
  });
});

describe('a trace module', () => {
  it.each([
    [
      'File ==\n  IF "JSON" \\in DOMAIN IOEnv THEN IOEnv.JSON ELSE "a"\nLog == ndJsonDeserialize(File)',
      'variable',
      'JSON',
    ],
    ['C == ndJsonDeserialize(IOEnv.CONFIG_PATH)\nLog == ndJsonDeserialize(IOEnv.TRACE)', 'variable', 'TRACE'],
    ['CONSTANT Path\nLog == ndJsonDeserialize(Path)', 'constant', 'Path'],
    ['Log == ndJsonDeserialize("log.ndjson")', 'path', 'log.ndjson'],
  ])('%j gets its file by the %s %s', (body, kind, name) => {
    expect(findTraceFileSetting(new Sources(moduleWith(body)), {})).toEqual({ kind, name });
  });

  it('is not a module that only mentions the operator in a comment', () => {
    expect(findTraceFileSetting(new Sources(moduleWith('\\* ndJsonDeserialize(File)')), {})).toBeUndefined();
  });

  const recordsOf = (...all: object[]) => all.map((json, at) => ({ json, line: at + 1, place: `line ${at + 1}` }));

  it('has its events traced back to their lines, also if it skips some', () => {
    const records = recordsOf({ name: 'A', ts: 1 }, { noise: true }, { ts: 1, name: 'A' });
    const log = [1, 2].map(() => ({ name: 'A', ts: 1 }));
    expect(stepOf(2, log, records)).toMatchObject({ action: 'A', event: { place: 'line 3' } });
  });

  it('gets several files in the order of their clock, and needs one', () => {
    const files = (...all: object[][]) => all.map((events) => ({ name: '', records: recordsOf(...events) }));
    expect(mergeByClock(files([{ ts: 1 }, { ts: 3 }], [{ ts: 2 }])).map(({ json }) => json)).toEqual(
      [1, 2, 3].map((ts) => ({ ts })),
    );
    const nanos = (last: number) => ({ ts: { '#bigint': `170000000000000000${last}` } });
    expect(mergeByClock(files([nanos(2)], [nanos(1)])).map(({ json }) => json)).toEqual([1, 2].map(nanos));
    expect(() => mergeByClock(files([{ ts: 1 }], [{}]))).toThrow('no common order');
  });
});

describe.skipIf(process.platform === 'win32')('the verdict is unknown if Java', () => {
  it.each([
    ['does not answer in time', 'exec sleep 60', 100, /^TLC did not finish within 0.1 s/],
    ['is killed', 'kill -9 $$', undefined, /^Java ended with SIGKILL/],
    [
      'runs out of memory',
      `read request; echo '{"error":"memory"}'; exec sleep 60`,
      undefined,
      /^TLC ran out of memory/,
    ],
  ])('%s', async (_, script, timeoutMs, summary) => {
    const home = temporaryFolder();
    writeFileSync(touch(home, 'bin/java'), `#!/bin/sh\n${script}\n`);
    chmodSync(join(home, 'bin/java'), 0o755);
    vi.stubEnv('JAVA_HOME', home);
    vi.stubEnv('TLA2TOOLS', touch(home, 'tla2tools.jar'));
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await checked(moduleWith(BODY), [{ action: 'Next' }], { timeoutMs })).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringMatching(summary),
    });
  });
});

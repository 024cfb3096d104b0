import { Command } from 'commander';
import { expect, it } from 'vitest';
import { COMMANDS } from '../../../src/cli/command-list.js';
import { describeOptions } from '../../../src/cli/describe-options.js';
import type { Session } from '../../../src/cli/session.js';
import { loadCatalogue, ownWorkloadsOf } from '../../../src/run/catalogue/catalogue.js';
import { flagName } from '../../../src/run/record/replay-command.js';
import { PACKAGE_ROOT } from '../../support/program.js';
import { DOCUMENTED_CODE, SHOWN_CODE } from './shown.js';

const program = new Command();
for (const { load } of COMMANDS) (await load())(program, {} as Session);
const { systems, workloads, nemeses } = await loadCatalogue(PACKAGE_ROOT);

/** Each documented command line, without the comment or the other command that follows it. */
const lines = [...DOCUMENTED_CODE].flatMap(([path, code]) =>
  [...code.replace(/\\\n/g, ' ').matchAll(/\bassay ([a-z-]+) ([^\n`#|;&]*)/g)].flatMap(([, name, rest = '']) => {
    const command = program.commands.find((each) => each.name() === name);
    return command ? { path, command, words: rest.replace(/ -- .*/, '').split(/\s+/) } : [];
  }),
);

function flagsOf({ options, commands }: Command): unknown[] {
  return [...options.map(({ long }) => long), ...commands.flatMap(flagsOf)];
}

it('each documented command line has only flags of its command, or of a built-in system', () => {
  const ofSystems = [...systems.values()].flatMap(({ options }) =>
    describeOptions(options).map(({ name }) => `--${flagName(name)}`),
  );
  const unknown = lines.flatMap(({ path, command, words }) => {
    const known = [...flagsOf(command), ...ofSystems, '--help'];
    const flags = words.flatMap((word) => /^--[a-z][a-z-]*/.exec(word) ?? []);
    return flags.filter((flag) => !known.includes(flag)).map((flag) => `${path}: ${command.name()} ${flag}`);
  });
  expect(lines.length).toBeGreaterThan(100);
  expect(unknown).toEqual([]);
});

it.each([
  ['--nemesis', [{ name: 'none' }, ...nemeses.values()]],
  ['--workload', [...workloads.values(), ...[...systems.values()].flatMap(ownWorkloadsOf)]],
])('each documented %s names a built-in plugin, or one that the manual creates', (flag, plugins) => {
  const namesIn = (codes: Iterable<string>, pattern: RegExp): string[] =>
    [...[...codes].join('\n').matchAll(pattern)].map(([, name = '']) => name);
  const known = [
    ...plugins.map(({ name }) => name),
    ...namesIn(SHOWN_CODE.values(), /(?:name: '|assay new (?:workload|nemesis) )([a-z-]+)/g),
  ];
  // The chapter on errors misspells a name on purpose.
  const codes = [...DOCUMENTED_CODE].flatMap(([path, code]) => (path.endsWith('-errors.md') ? [] : code));
  const used = namesIn(codes, new RegExp(`${flag} '?([a-z][a-z-]*)`, 'g'));
  expect(used.length).toBeGreaterThan(5);
  expect(used.filter((name) => !known.includes(name))).toEqual([]);
});

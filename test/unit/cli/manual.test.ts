import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { GUARANTEES } from '../../../src/checkers/guarantees/catalogue.js';
import { COMMANDS } from '../../../src/cli/command-list.js';
import { describeOptions } from '../../../src/cli/describe-options.js';
import { findTopics, readManual, type Topic } from '../../../src/cli/docs/manual.js';
import { mutantTopics } from '../../../src/cli/docs/mutants.js';
import { protocolRuleTopics } from '../../../src/cli/docs/protocol-rules.js';
import type { Session } from '../../../src/cli/session.js';
import { RULES } from '../../../src/conformance/raft/safety/rules.js';
import { DOUBT_REASONS } from '../../../src/core/contracts/checker.js';
import { FAULT_KINDS } from '../../../src/core/ports/fault-kinds.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { flagName } from '../../../src/run/record/replay-command.js';
import { PACKAGE_ROOT } from '../../support/program.js';

const manual = readManual();
const chapters = manual.filter(({ kind }) => kind === 'chapter');
const sources = ['src', 'workloads'].flatMap((folder) =>
  readdirSync(join(PACKAGE_ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !/^(manual|cli.templates)/.test(file))
    .map((file) => readFileSync(join(PACKAGE_ROOT, folder, file), 'utf8')),
);
const code = sources.join('\n');
const captured = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, name = '']) => name);
const without = (topics: readonly Topic[], names: Iterable<string>) =>
  [...new Set(names)].filter((name) => findTopics(topics, name).length === 0);

/** The names in `checker: NAME`, and in the `name` of everything that `reads` events, whether literals or constants. */
function namesOfChecks(source: string): string[] {
  const text = source.replace(/^ *\/?\*.*$/gm, '');
  const named = [
    /\bchecker: ('[a-z-]+'|[A-Z_]+\b)/g,
    /\bname(?::| =) ('[a-z-]+'|[A-Z_]+)[,;]\s+(?:readonly )?reads\b/g,
    /\bname: ('[a-z-]+-(?:steps|safety)')/g,
    /extends StepChecker \{\s+readonly name = ('[a-z-]+')/g,
  ].flatMap((pattern) => captured(text, pattern));
  return named.map((name) => {
    if (name.startsWith("'")) return name.slice(1, -1);
    const constant = new RegExp(`const ${name} = '([a-z-]+)'`, 'g');
    return captured(text, constant)[0] ?? captured(code, constant)[0] ?? name;
  });
}

describe('the manual', () => {
  it('has an entry for every check, and for no other', () => {
    const checks = [...sources.flatMap(namesOfChecks), ...Object.keys(GUARANTEES)];
    const page = chapters.find(({ names }) => names.includes('checks'))?.text ?? '';
    const entries = captured(page, /^### (.+)/gm).flatMap((title) => title.split(', '));
    expect(entries.sort()).toEqual([...new Set([...checks, 'NAME-steps'])].sort());
  });

  it('explains every error, fault, reason for an unknown run, and rule of raft-safety', () => {
    const errors = captured(/type ErrorCode =[^;]+/.exec(code)?.[0] ?? '', /'([a-z-]+)'/g);
    expect(errors).toContain('no-engine');
    const names = [...errors, ...FAULT_KINDS, ...DOUBT_REASONS, ...RULES];
    expect(without([...manual, ...protocolRuleTopics()], names)).toEqual([]);
  });

  it('explains every mutant of a built-in system, alone and among those of its system', async () => {
    const topics = [...manual, ...protocolRuleTopics(), ...mutantTopics()];
    for (const { name: system, mutants = [] } of (await loadCatalogue(PACKAGE_ROOT)).systems.values()) {
      expect(mutants.flatMap(({ name }) => findTopics(topics, name))).toEqual(findTopics(topics, `${system}-mutants`));
      expect(findTopics(topics, `${system}-mutants`)).toHaveLength(mutants.length);
    }
  });

  it('has the topics that messages and links name', () => {
    const text = chapters.map((chapter) => chapter.text).join('\n');
    const named = captured(`${code}\n${text}`, /assay docs ([a-z][a-z-]+)/g);
    const linked = captured(text, /\]\((?:\d+-[a-z-]+\.md|README\.md)?#([^)]+)\)/g);
    expect(without(manual, [...named, ...linked])).toEqual([]);
  });

  it('names only commands that exist', () => {
    const named = chapters.flatMap(({ text }) => captured(text, /(?:`|npx (?:--no )?)assay (?!help\b)([a-z-]+)/g));
    expect([...new Set(named)].filter((name) => !COMMANDS.some((command) => command.name === name))).toEqual([]);
  });

  it('puts no option directly after `npx --no assay`, where npx would take it', () => {
    expect(
      [code, ...chapters.map(({ text }) => text)].join('\n').match(/npx --no assay -.*|See `assay -.*/g),
    ).toBeNull();
  });

  it('names only flags that a command or a built-in system has', async () => {
    const program = new Command();
    for (const { load } of COMMANDS) (await load())(program, {} as Session);
    const flagsOf = ({ options, commands }: Command): unknown[] => [
      ...options.map(({ long }) => long),
      ...commands.flatMap(flagsOf),
    ];
    const systems = [...(await loadCatalogue(PACKAGE_ROOT)).systems.values()];
    const ofSystems = systems.flatMap(({ options }) =>
      describeOptions(options).map(({ name }) => `--${flagName(name)}`),
    );
    const known = new Set([...flagsOf(program), ...ofSystems, '--help', '--assay-budget', '--system-files', '--no']);
    const spans = chapters.flatMap(({ text }) => captured(text, /`((?:assay |--)[^`]+)`/g));
    const named = spans.flatMap((span) => span.match(/--[a-z][a-z-]*/g) ?? []);
    expect(named).toContain('--budget');
    expect(named.filter((flag) => !known.has(flag))).toEqual([]);
  });

  it('still answers to every name that an earlier version knew', () => {
    const published = readFileSync(new URL('published-topics.txt', import.meta.url), 'utf8');
    expect(without([...manual, ...protocolRuleTopics()], published.trim().split('\n'))).toEqual([]);
  });
});

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { scenarioArgument } from '../../../src/campaign/drawing/one-scenario.js';
import { MEASURING } from '../../../src/campaign/planner/memory/played-scenarios.js';
import { MISSING_EVIDENCE } from '../../../src/campaign/planner/sources/missing-evidence.js';
import { SHARES } from '../../../src/campaign/planner/sources/shares.js';
import { GUARANTEES } from '../../../src/checkers/history/guarantees/catalogue.js';
import { COMMANDS } from '../../../src/cli/command-list.js';
import { describeOptions } from '../../../src/cli/describe-options.js';
import { findTopics, readManual, type Topic } from '../../../src/cli/docs/manual.js';
import { mutantTopics } from '../../../src/cli/docs/mutants.js';
import { OTHER_WORDS } from '../../../src/cli/docs/other-words.js';
import { pluginTopics, printedNameTopics } from '../../../src/cli/docs/printed-names.js';
import { protocolRuleTopics } from '../../../src/cli/docs/protocol-rules.js';
import type { Session } from '../../../src/cli/session.js';
import { COVERAGE_POINTS as PBFT_POINTS } from '../../../src/conformance/pbft/reach/points.js';
import { MESSAGE_POINTS } from '../../../src/conformance/raft/reach/message-points.js';
import { COVERAGE_POINTS as RAFT_POINTS } from '../../../src/conformance/raft/reach/points.js';
import { SAFETY_RULES } from '../../../src/conformance/raft/safety/rules.js';
import { DOUBT_REASONS } from '../../../src/core/contracts/checker.js';
import { ISOLATION_LEVELS } from '../../../src/core/contracts/isolation.js';
import { MARK_REASONS } from '../../../src/core/contracts/marks.js';
import * as PROPERTIES from '../../../src/core/contracts/property-catalogue.js';
import { rewordForUsers } from '../../../src/core/kernel/plain-words.js';
import { FAULT_KINDS } from '../../../src/core/ports/fault-kinds.js';
import { BUG_STATES } from '../../../src/results/store/bugs.js';
import { PROFILES, UNKNOWN_REASONS } from '../../../src/results/store/campaign-record.js';
import { loadCatalogue, ownWorkloadsOf } from '../../../src/run/catalogue/catalogue.js';
import { flagName } from '../../../src/run/record/replay-command.js';
import { CONFORMANCE_CASES } from '../../../src/scenarios/conformance/index.js';
import { BUILT_IN_SCENARIOS } from '../../../src/scenarios/index.js';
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
    /\b(?:name: |super\()('[a-z-]+-(?:steps|safety)')/g,
    /extends StepChecker \{\s+readonly name = ('[a-z-]+')/g,
  ].flatMap((pattern) => captured(text, pattern));
  return named.map((name) => {
    if (name.startsWith("'")) return name.slice(1, -1);
    const constant = new RegExp(`const ${name} = '([a-z-]+)'`, 'g');
    return captured(text, constant)[0] ?? captured(code, constant)[0] ?? name;
  });
}

/** Anomalies have no table. These are the `kind` before each `title`, and the constants that are named like a rule. */
function namesOfViolations(source: string): string[] {
  if (!/\b(Anomaly|anomalies|story)\b/.test(source)) return [];
  const text = source.replace(/^ *(\/?\*|").*$/gm, '');
  const kinds = captured(text, /\bkind: ([^,;\n]+),(?=[^;}]*\btitle\b)/g);
  const literals = kinds.flatMap((kind) => captured(kind, /(?<!=== )'([\w-]+)'/g));
  return [...literals, ...captured(text, /const \w+_RULE = '([\w-]+)'/g)];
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
    const names = [...errors, ...FAULT_KINDS, ...DOUBT_REASONS, ...Object.keys(SAFETY_RULES)];
    expect(without([...manual, ...protocolRuleTopics()], names)).toEqual([]);
  });

  it('has an entry for every name in the tables from which Assay prints', async () => {
    const catalogue = await loadCatalogue(PACKAGE_ROOT);
    const systems = [...catalogue.systems.values()];
    const named = (all: Iterable<{ readonly name: string }>) => [...all].map(({ name }) => name);
    const tables = {
      plugins: named([...systems, ...catalogue.workloads.values(), ...catalogue.nemeses.values()]),
      backends: [...catalogue.backends.keys()],
      ownWorkloads: named(systems.flatMap(ownWorkloadsOf)),
      properties: Object.values(PROPERTIES).flatMap((group) => named(Object.values(group))),
      reasons: [...MARK_REASONS, ...UNKNOWN_REASONS],
      scenarios: named(BUILT_IN_SCENARIOS).flatMap((name) => [rewordForUsers(name), scenarioArgument(name)]),
      sources: [MEASURING, MISSING_EVIDENCE, ...named(SHARES), ...BUILT_IN_SCENARIOS.map(({ source }) => source)],
      cases: named(CONFORMANCE_CASES),
      points: [RAFT_POINTS, MESSAGE_POINTS, PBFT_POINTS].flatMap((points) => named(Object.values(points))),
      words: [
        ...BUG_STATES,
        ...PROFILES,
        ...ISOLATION_LEVELS,
        'valid',
        'invalid',
        'unknown',
        'warning',
        'finding',
        'expected effect',
      ],
      violations: sources.flatMap(namesOfViolations),
    };
    expect(tables.violations).toEqual(expect.arrayContaining(['early-or-late-timer', 'poll-skip', 'left-behind']));
    const topics = [...manual, ...protocolRuleTopics(), ...printedNameTopics(), ...pluginTopics(catalogue)];
    expect(without(topics, Object.values(tables).flat())).toEqual([]);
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
    const named = chapters.flatMap(({ text }) =>
      captured(text, /(?:`|npx (?:--no )?)assay (?!help\b|--version\b)([a-z-]+)/g),
    );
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
    const known = new Set([
      ...flagsOf(program),
      ...ofSystems,
      '--help',
      '--version',
      '--assay-budget',
      '--assay-verbose',
      '--system-files',
      '--no',
    ]);
    const spans = chapters.flatMap(({ text }) => captured(text, /`((?:assay |--)[^`]+)`/g));
    const named = spans.flatMap((span) => span.match(/--[a-z][a-z-]*/g) ?? []);
    expect(named).toContain('--budget');
    expect(named.filter((flag) => !known.has(flag))).toEqual([]);
  });

  it('has a topic for each of the other words that users try', () => {
    expect(without([...manual, ...protocolRuleTopics()], OTHER_WORDS.keys())).toEqual([]);
  });
});

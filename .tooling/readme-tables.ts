import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { MAX_REQUIRED_RARITY } from '../src/campaign/strategies/certify/profile-requirements.js';
import { PROFILES } from '../src/campaign/strategies/certify/profiles.js';
import { FORMATS } from '../src/checkers/importers/formats.js';
import { COMMANDS } from '../src/cli/command-list.js';
import { describeOptions, formatOption } from '../src/cli/describe-options.js';
import { EXIT, EXIT_MEANINGS } from '../src/cli/exit-codes.js';
import { COVERAGE_POINTS } from '../src/conformance/raft/reach/points.js';
import type { CoverageClass } from '../src/core/contracts/coverage.js';
import type { OptionsSchema } from '../src/core/contracts/options.js';
import type { Property } from '../src/core/contracts/property.js';
import {
  OF_CLIENTS,
  OF_CLUSTER,
  OF_MULTIRAFT,
  OF_PARALLEL_RAFT,
  OF_PBFT,
  OF_RAFT,
} from '../src/core/contracts/property-catalogue.js';
import { EXCUSE_RULES } from '../src/results/verdict/reasons.js';
import { loadCatalogue } from '../src/run/catalogue/catalogue.js';
import { MODELS } from '../src/run/recordings/history-models.js';

const TOP = new URL('../', import.meta.url);

interface Plugin {
  readonly name: string;
  readonly description: string;
  readonly options: OptionsSchema;
}

/** The tables that a page can have: each stands between `<!-- table: NAME -->` and `<!-- end -->`. */
export async function readmeTables(): Promise<ReadonlyMap<string, string>> {
  const catalogue = await loadCatalogue('.');
  return new Map([
    ['systems', [...catalogue.systems.keys()].map((name) => `\`${name}\``).join(', ')],
    ['workloads', plugins([...catalogue.workloads.values()])],
    ['nemeses', plugins([...catalogue.nemeses.values()])],
    ['formats', listing('format', Object.entries(FORMATS))],
    ['models', listing('model', MODELS)],
    ['required', required()],
    ['commands', commands()],
    ['exit-codes', exitCodes()],
    ['reasons', reasons()],
    ['properties', properties()],
  ]);
}

/**
 * The page with all its tables made anew.
 *
 * @throws Error if it has a table that does not exist, or one without an end
 */
export function withTables(page: string, tables: ReadonlyMap<string, string>): string {
  return page.replace(
    /<!-- table: (\S+) -->(?:(?!<!-- table: )[\s\S])*?(<!-- end -->|(?=<!-- table: )|$)/g,
    (_, name: string, end: string) => {
      const rows = tables.get(name);
      if (rows === undefined) throw new Error(`there is no table "${name}"; tables: ${[...tables.keys()].join(', ')}`);
      if (end === '') throw new Error(`the table "${name}" has no <!-- end -->`);
      return `<!-- table: ${name} -->\n\n${rows}\n\n<!-- end -->`;
    },
  );
}

/** All Markdown files, by their paths from the top. */
export function manualPages(): string[] {
  const folders = ['src', 'spec', 'workloads', 'nemeses', 'test', 'docker'];
  const below = folders.flatMap((folder) =>
    readdirSync(new URL(folder, TOP), { recursive: true, encoding: 'utf8' }).map((path) => `${folder}/${path}`),
  );
  return ['README.md', 'CHANGELOG.md', 'results/README.md', ...below.filter((path) => path.endsWith('.md')).sort()];
}

function listing(what: string, entries: Iterable<readonly [name: string, description: string]>): string {
  const rows = [...entries].map(([name, description]) => `| \`${name}\` | ${description} |`);
  return [`| --${what} | what |`, '| --- | --- |', ...rows].join('\n');
}

function commands(): string {
  const rows = COMMANDS.map(({ name, summary }) => `| \`${name}\` | ${summary} |`);
  return ['| command | purpose |', '| --- | --- |', ...rows].join('\n');
}

function exitCodes(): string {
  const rows = (Object.keys(EXIT) as (keyof typeof EXIT)[]).map((name) => `| ${EXIT[name]} | ${EXIT_MEANINGS[name]} |`);
  return ['| code | meaning |', '| --- | --- |', ...rows].join('\n');
}

/** The properties of the protocols and of a cluster. Those of other checks have their sentences in the checks' sections. */
function properties(): string {
  const lists: [of: string, Readonly<Record<string, Property>>][] = [
    ['any system', { linearizability: OF_CLIENTS.linearizability, ...OF_CLUSTER }],
    ['Raft', OF_RAFT],
    ['MultiRaft', OF_MULTIRAFT],
    ['ParallelRaft', { ConflictsInOrder: OF_PARALLEL_RAFT.ConflictsInOrder }],
    ['PBFT', OF_PBFT],
  ];
  const rows = lists.flatMap(([of, list]) =>
    Object.values(list).map(({ name, statement, link = '' }) => {
      const target = link.includes('#') ? link.slice(link.indexOf('#')) : `../../${link}`;
      return `| [${name}](${target}) | ${of} | ${statement} |`;
    }),
  );
  return ['| property | of | meaning |', '| --- | --- | --- |', ...rows].join('\n');
}

function reasons(): string {
  const rows = Object.entries(EXCUSE_RULES).map(
    ([name, { effect, because }]) => `| \`${name}\` | ${effect} | ${because} |`,
  );
  return ['| reason | category | because |', '| --- | --- | --- |', ...rows].join('\n');
}

/** What each profile requires in addition to those before it. */
function required(): string {
  const classes: readonly CoverageClass[] = Object.values(COVERAGE_POINTS);
  const rows = PROFILES.map((profile) => {
    const names = classes.filter(({ rarity }) => rarity === MAX_REQUIRED_RARITY[profile]).map(({ name }) => name);
    return `| \`${profile}\` | ${names.join('; ')} |`;
  });
  return ['| --profile | requires these coverage points, and those of the rows above |', '| --- | --- |', ...rows].join(
    '\n',
  );
}

function plugins(described: readonly Plugin[]): string {
  const rows = described.map(({ name, description, options }) => {
    const texts = describeOptions(options).map((option) => `\`${formatOption(option).replaceAll('|', '\\|')}\``);
    return `| \`${name}\` | ${description} | ${texts.join(', ')} |`;
  });
  return ['| name | what | options |', '| --- | --- | --- |', ...rows].join('\n');
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  const tables = await readmeTables();
  for (const path of manualPages()) {
    const page = readFileSync(new URL(path, TOP), 'utf8');
    const renewed = withTables(page, tables);
    if (renewed !== page) writeFileSync(new URL(path, TOP), renewed);
  }
}

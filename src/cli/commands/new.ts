import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Argument, type Command } from 'commander';
import { isBuiltInScenario } from '../../campaign/drawing/scenario-table.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { builtInFiles, type FileKind, PLUGIN_KINDS } from '../../run/catalogue/plugin-files.js';
import { choiceFlag } from '../flags/typed-flags.js';
import type { Session } from '../session.js';
import { sampleAdapterSource, sampleReplicaSource } from '../templates/byzantine-templates.js';
import { CLIENT_LANGUAGES, starterClientFiles } from '../templates/client-templates.js';
import type { AdapterFlags } from '../templates/new-adapter.js';
import { LANGUAGES, starterNodeFiles } from '../templates/node-templates.js';
import {
  FIRST_FAULTS,
  nemesisSource,
  nemesisTestSource,
  scenarioSource,
  systemSource,
  systemTestSource,
  type UserProject,
  workloadSource,
  workloadTestSource,
} from '../templates/plugin-templates.js';
import { protocolSource, protocolTestSource } from '../templates/protocol-templates.js';
import { specificationSource, specificationTestSource } from '../templates/specification-templates.js';
import { type NewFile, writeNewFiles } from '../write-new-files.js';

interface Template {
  readonly folder: FileKind | 'specs';
  source(name: string): string;
  test?(name: string, surroundings: UserProject): string;
  /** A file that the source needs. */
  beside?(name: string): NewFile;
  /** Where `assay doctor` should check a system. By default, the system decides. */
  readonly backend?: string;
  /** The arguments of `assay` that run it. */
  tryIt(name: string, extension: string): string;
}

const KINDS = {
  workload: {
    folder: 'workloads',
    source: workloadSource,
    test: workloadTestSource,
    tryIt: (name: string) => `run raft --workload ${name}`,
  },
  nemesis: {
    folder: 'nemeses',
    source: nemesisSource,
    test: nemesisTestSource,
    tryIt: (name: string) => `run raft --nemesis ${name}`,
  },
  scenario: {
    folder: 'scenarios',
    source: scenarioSource,
    tryIt: (name: string) => `run raft --scenario ${name}`,
  },
  system: {
    folder: 'systems',
    source: systemSource,
    test: systemTestSource,
    tryIt: (name: string) => `run ${name} --backend docker --nemesis ${FIRST_FAULTS.crashes.flag}`,
  },
  spec: {
    folder: 'specs',
    source: specificationSource,
    test: specificationTestSource,
    tryIt: (name: string, extension: string) => `spec check specs/${name}${extension}`,
  },
} as const;
type Kind = keyof typeof KINDS;

const SYSTEM_KINDS = ['server', 'protocol'];

/** What `--kind protocol` writes instead of an adapter for a server. */
const PROTOCOL = {
  folder: 'systems',
  source: protocolSource,
  test: protocolTestSource,
  tryIt: (name: string) => `run ${name}`,
} as const;

/** What `--byzantine` writes for a user who names no server. */
const BYZANTINE: Template = {
  folder: 'systems',
  source: sampleAdapterSource,
  test: (name, surroundings) => systemTestSource(name, surroundings, 'sim', FIRST_FAULTS.traitors),
  beside: sampleReplicaSource,
  tryIt: (name) => `run ${name} --nemesis ${FIRST_FAULTS.traitors.flag}`,
};

/** The kinds that get a folder with their name, in a language of the user's choice. */
const PROGRAMS = { node: newNode, client: newClient } as const;
type Program = keyof typeof PROGRAMS;

const ALL_LANGUAGES = [...new Set([...LANGUAGES, ...CLIENT_LANGUAGES])];

interface NewFlags extends AdapterFlags {
  readonly kind?: string;
  readonly language?: string;
}

/** `assay new workload|nemesis|scenario|system|spec|node|client NAME`: files in the user's folder that work at once. */
export function addNewCommand(program: Command, session: Session): void {
  program
    .command('new')
    .addArgument(
      new Argument('<kind>', 'workload, nemesis, scenario, system, spec, node or client').argParser(parseKind),
    )
    .addArgument(new Argument('<name>', 'a name of your choice, such as transfers or flaky-leader'))
    .addOption(choiceFlag('kind', "what a system's nodes run (default: a server in a container)", SYSTEM_KINDS))
    .addOption(choiceFlag('language', 'the language of a node or a client, by default Python', ALL_LANGUAGES))
    .option(
      '--compose <files>',
      "write a system's adapter from compose files (separated by commas), or from the folder that contains them",
    )
    .option('--services <names>', 'with --compose: which services are the cluster nodes, separated by commas')
    .option('--bin <program>', 'write an adapter that runs this program in the simulator')
    .option('--byzantine', 'write the adapter of a system that tolerates traitors')
    .option('--json', 'print the paths of the written files as JSON')
    .action(async (kind: Kind | Program, name: string, flags: NewFlags) => {
      requireName(isProgram(kind) ? kind : 'plugin', name);
      requireSystemFlags(kind, flags);
      if (flags.language !== undefined && !isProgram(kind)) {
        throw new AssayError(
          'bad-argument',
          `a ${kind} has no --language`,
          'Only `assay new node` and `assay new client` take --language.',
        );
      }
      if (isProgram(kind)) PROGRAMS[kind](name, flags.language ?? 'python', session);
      else if ((flags.compose ?? flags.bin) !== undefined) await newServer(name, flags, session);
      else if (flags.byzantine) newPlugin(BYZANTINE, kind, name, session);
      else newPlugin(flags.kind === 'protocol' ? PROTOCOL : KINDS[kind], kind, name, session);
    });
}

function requireSystemFlags(kind: string, flags: NewFlags): void {
  const [flag, second] = (['kind', 'compose', 'bin'] as const).filter((each) => flags[each] !== undefined);
  const ofSystem = flag ?? (flags.byzantine ? 'byzantine' : undefined);
  if (ofSystem !== undefined && kind !== 'system') {
    throw new AssayError(
      'bad-argument',
      `a ${kind} has no --${ofSystem}`,
      'Only `assay new system NAME` takes this flag.',
    );
  }
  if (flags.byzantine && flags.kind === 'protocol') {
    const wayOut = '--byzantine needs a program or an image. Leave out --kind, or name your replica with --bin.';
    throw new AssayError('bad-argument', '--kind protocol and --byzantine cannot be given together', wayOut);
  }
  if (second !== undefined) {
    throw new AssayError('bad-argument', `--${flag} and --${second} cannot be given together`, 'Choose one.');
  }
  if (flags.services !== undefined && flags.compose === undefined) {
    throw new AssayError('bad-argument', '--services works only with a compose file', 'Add --compose FILE.');
  }
}

const LEADER_ADVICE =
  'If your system elects a leader, as Raft does, remove `leaderless: true` from the adapter, and return `role`, `leader`, `term` and `commitIndex` from `status`.';

async function newServer(name: string, flags: NewFlags, session: Session): Promise<void> {
  const { newAdapter } = await import('../templates/new-adapter.js');
  const { source, backend, machines, ...told } = newAdapter(name, flags, session.folder);
  const { leftOut, ofShell, todos } = told;
  const list = (title: string, lines: readonly string[]) =>
    lines.length > 0 ? [title, ...lines.map((line) => `  ${line}`)] : [];
  const remarks = [
    ...(machines === undefined ? [] : [machines]),
    ...list('Not carried over:', leftOut),
    ...(ofShell.length > 0
      ? [`The adapter reads these variables of your shell each time it is loaded: ${ofShell.join(', ')}.`]
      : []),
    ...list(
      'Left for you to complete in the adapter:',
      todos.map(({ line, text }) => `line ${line}: ${text}`),
    ),
    ...(!flags.byzantine && source.includes('leaderless: true') ? [LEADER_ADVICE] : []),
  ];
  const faults = FIRST_FAULTS[flags.byzantine ? 'traitors' : 'crashes'];
  const template: Template = {
    folder: 'systems',
    source: () => source,
    backend,
    test: (_, surroundings) => systemTestSource(name, surroundings, backend, faults),
    tryIt: () => `run ${name} --backend ${backend} --nemesis ${faults.flag}`,
  };
  newPlugin(template, 'system', name, session, { remarks, told });
}

/** @param more extra lines to print after the files, and their equivalent for `--json` */
function newPlugin(
  template: Template,
  kind: Kind,
  name: string,
  session: Session,
  more?: { remarks: readonly string[]; told: object },
): void {
  const { folder, source, test, beside, backend, tryIt: command } = template;
  const surroundings = surroundingsOf(session.folder);
  const { runner, extension } = surroundings;
  // A system and its specification often share a name, so their tests need different ones.
  const testName = kind === 'spec' ? `${name}-spec` : name;
  const written = write(session, [
    { path: join(folder, `${name}${extension}`), text: source(name) },
    ...(test ? [{ path: join('test', `${testName}.test${extension}`), text: test(name, surroundings) }] : []),
    ...(beside ? [beside(name)] : []),
  ]);
  const tryIt = `npx --no assay ${command(name, extension)}`;
  const testIt =
    test &&
    (runner === 'vitest' ? `npx vitest run ${written[1]}` : `node --import assay/typescript --test ${written[1]}`);
  if (folder === 'scenarios' ? isBuiltInScenario(name) : folder !== 'specs' && builtInFiles(folder).has(name)) {
    session.note(`In this folder, your ${kind} "${name}" replaces the built-in one with the same name.`);
  }
  for (const remark of more?.remarks ?? []) session.print(remark);
  if (kind === 'system')
    session.print(`First, check the adapter: npx --no assay doctor ${name}${backend ? ` --backend ${backend}` : ''}`);
  session.print(
    `Try it:  ${tryIt}\n${testIt ? `Test it: ${testIt}` : 'Hunts and certifications in this folder now play it too.'}`,
  );
  session.printJson({ written, tryIt, testIt, ...more?.told });
}

function newNode(name: string, language: string, session: Session): void {
  requireFreeFolder('node', name);
  const { files, tryIt } = starterNodeFiles(name, languageOf('node', language, LANGUAGES));
  const written = write(session, files);
  session.print(`Try it: ${tryIt}\nWith --node-count 3, the test fails. ${written.at(-1)} explains the next step.`);
  session.printJson({ written, tryIt });
}

function newClient(name: string, language: string, session: Session): void {
  requireFreeFolder('client', name);
  const { files, build, field } = starterClientFiles(name, languageOf('client', language, CLIENT_LANGUAGES));
  const written = write(session, files);
  if (build) session.print(`Build it: ${build}`);
  session.print(`In your adapter in systems/, replace \`client\` with:\n${field}`);
  session.print(
    `The client talks to the example server that \`assay new system\` writes. For your own server, follow the TODOs in ${written[0]}.`,
  );
  session.print('Try it: npx --no assay doctor SYSTEM');
  session.printJson({ written, build, field });
}

function requireFreeFolder(kind: Program, name: string): void {
  if (![...PLUGIN_KINDS, 'results'].includes(name)) return;
  const message = `a ${kind} cannot be called "${name}": Assay reserves the folder of that name`;
  throw new AssayError('bad-argument', message, `Choose another name, such as my-${kind === 'node' ? 'raft' : kind}.`);
}

function languageOf<Language extends string>(kind: Program, given: string, known: readonly Language[]): Language {
  const language = known.find((each) => each === given);
  if (language !== undefined) return language;
  throw new AssayError(
    'bad-argument',
    `there is no ${kind} template for the language ${given}`,
    `Choose one of ${known.join(', ')}.`,
  );
}

function isProgram(kind: string): kind is Program {
  return Object.hasOwn(PROGRAMS, kind);
}

/** @returns the paths of the files */
function write(session: Session, files: readonly NewFile[]): string[] {
  writeNewFiles(session.folder, files);
  for (const { path } of files) session.print(`Wrote ${path}`);
  return files.map(({ path }) => path);
}

function parseKind(text: string): Kind | Program {
  const kinds = Object.keys({ ...KINDS, ...PROGRAMS });
  if (kinds.includes(text)) return text as Kind | Program;
  throw new AssayError('bad-argument', `there is no kind of plugin "${text}"`, didYouMean(text, kinds));
}

function requireName(what: string, text: string): void {
  if (/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(text) && text !== 'none') return;
  throw new AssayError(
    'bad-argument',
    `a ${what} cannot be called "${text}"`,
    'Use lowercase letters, digits and single hyphens, beginning with a letter, such as flaky-leader.',
  );
}

function surroundingsOf(folder: string): UserProject {
  try {
    const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
      readonly type?: string;
    } & Partial<Record<'dependencies' | 'devDependencies', Record<string, string>>>;
    return {
      runner: (manifest.dependencies?.vitest ?? manifest.devDependencies?.vitest) ? 'vitest' : 'node:test',
      extension: manifest.type === 'module' ? '.ts' : '.mts',
    };
  } catch {
    return { runner: 'node:test', extension: '.mts' };
  }
}

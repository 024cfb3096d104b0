import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Argument, type Command } from 'commander';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { builtInFiles, PLUGIN_KINDS } from '../../run/catalogue/plugin-files.js';
import { choiceFlag } from '../flags/typed-flags.js';
import type { Session } from '../session.js';
import { firstNode, LANGUAGES, type Language } from '../templates/node-templates.js';
import {
  nemesisSource,
  nemesisTestSource,
  type Surroundings,
  systemSource,
  systemTestSource,
  workloadSource,
  workloadTestSource,
} from '../templates/plugin-templates.js';
import { protocolSource, protocolTestSource } from '../templates/protocol-templates.js';
import { specificationSource, specificationTestSource } from '../templates/specification-templates.js';
import { type NewFile, writeNewFiles } from '../write-new-files.js';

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
  system: {
    folder: 'systems',
    source: systemSource,
    test: systemTestSource,
    tryIt: (name: string) => `run ${name} --backend docker --nemesis partition:shape=isolate-one`,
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

interface NewFlags {
  readonly kind?: string;
  readonly language?: Language;
}

/** `assay new workload|nemesis|system|spec|node NAME`: files in the user's folder that work at once. */
export function addNew(program: Command, session: Session): void {
  program
    .command('new')
    .addArgument(new Argument('<kind>', 'workload, nemesis, system, spec or node').argParser(parseKind))
    .addArgument(new Argument('<name>', 'such as transfers or flaky-leader'))
    .addOption(choiceFlag('kind', "what a system's nodes run, by default a server in a container", SYSTEM_KINDS))
    .addOption(choiceFlag('language', 'the language of a node, by default Python', LANGUAGES))
    .option('--json', 'print the written files as JSON')
    .action((kind: Kind | 'node', name: string, flags: NewFlags) => {
      requireName(kind === 'node' ? kind : 'plugin', name);
      if (flags.kind !== undefined && kind !== 'system') {
        throw new AssayError('bad-argument', `a ${kind} has no --kind`, 'Only `assay new system NAME` takes it.');
      }
      if (flags.language !== undefined && kind !== 'node') {
        throw new AssayError('bad-argument', `a ${kind} has no --language`, 'Only `assay new node NAME` takes it.');
      }
      if (kind === 'node') newNode(name, flags.language ?? 'python', session);
      else newPlugin(kind, name, flags, session);
    });
}

function newPlugin(kind: Kind, name: string, flags: NewFlags, session: Session): void {
  const { folder, source, test, tryIt: command } = flags.kind === 'protocol' ? PROTOCOL : KINDS[kind];
  const surroundings = surroundingsOf(session.folder);
  const { runner, extension } = surroundings;
  // A system and its specification often have one name.
  const testName = kind === 'spec' ? `${name}-spec` : name;
  const written = write(session, [
    { path: join(folder, `${name}${extension}`), text: source(name) },
    { path: join('test', `${testName}.test${extension}`), text: test(name, surroundings) },
  ]);
  const tryIt = `npx assay ${command(name, extension)}`;
  const testIt =
    runner === 'vitest' ? `npx vitest run ${written[1]}` : `node --import assay/typescript --test ${written[1]}`;
  if (folder !== 'specs' && builtInFiles(folder).has(name)) {
    session.note(`In this folder, your ${kind} "${name}" takes the place of the built-in one of that name.`);
  }
  session.print(`Try it:  ${tryIt}\nTest it: ${testIt}`);
  session.printJson({ written, tryIt, testIt });
}

function newNode(name: string, language: Language, session: Session): void {
  if ([...PLUGIN_KINDS, 'results'].includes(name)) {
    const message = `a node cannot be called "${name}": Assay reads the folder of that name itself`;
    throw new AssayError('bad-argument', message, 'Choose another name, such as my-raft.');
  }
  const { files, tryIt } = firstNode(name, language);
  const written = write(session, files);
  session.print(`Try it: ${tryIt}\nWith --node-count 3 it fails. ${written.at(-1)} has the next step.`);
  session.printJson({ written, tryIt });
}

/** @returns the paths of the files */
function write(session: Session, files: readonly NewFile[]): string[] {
  writeNewFiles(session.folder, files);
  for (const { path } of files) session.print(`Wrote ${path}`);
  return files.map(({ path }) => path);
}

function parseKind(text: string): Kind | 'node' {
  const kinds = [...Object.keys(KINDS), 'node'];
  if (kinds.includes(text)) return text as Kind | 'node';
  throw new AssayError('bad-argument', `there is no kind of plugin "${text}"`, didYouMean(text, kinds));
}

function requireName(what: string, text: string): void {
  if (/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(text) && text !== 'none') return;
  throw new AssayError(
    'bad-argument',
    `a ${what} cannot be called "${text}"`,
    'Use small letters, digits and single hyphens, beginning with a letter, such as flaky-leader.',
  );
}

function surroundingsOf(folder: string): Surroundings {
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

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { Argument, type Command } from 'commander';
import { didYouMean } from '../../catalogue/did-you-mean.js';
import { builtInFiles } from '../../catalogue/plugin-files.js';
import { AssayError, messageOf } from '../../kernel/errors.js';
import { choiceFlag } from '../flags/typed-flags.js';
import {
  nemesisSource,
  nemesisTestSource,
  type Surroundings,
  systemSource,
  systemTestSource,
  workloadSource,
  workloadTestSource,
} from '../plugin-templates.js';
import { protocolSource, protocolTestSource } from '../protocol-templates.js';
import type { Session } from '../session.js';
import { specificationSource, specificationTestSource } from '../specification-templates.js';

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

/** `assay new workload|nemesis|system|spec NAME`: a plugin or specification and its test, in the user's folder, that work at once. */
export function addNew(program: Command, session: Session): void {
  program
    .command('new')
    .description('write a plugin or a specification and its test here, ready to run and to change')
    .addArgument(new Argument('<kind>', 'workload, nemesis, system or spec').argParser(parseKind))
    .addArgument(new Argument('<name>', 'such as transfers or flaky-leader').argParser(parseName))
    .addOption(choiceFlag('kind', "what a system's nodes run, by default a server in a container", SYSTEM_KINDS))
    .option('--json', 'print the written files as JSON')
    .action((kind: Kind, name: string, { kind: systemKind }: { readonly kind?: string }) => {
      if (systemKind !== undefined && kind !== 'system') {
        throw new AssayError('bad-argument', `a ${kind} has no --kind`, 'Only `assay new system NAME` takes it.');
      }
      const { folder, source, test, tryIt: command } = systemKind === 'protocol' ? PROTOCOL : KINDS[kind];
      const surroundings = surroundingsOf(session.folder);
      const { runner, extension } = surroundings;
      // A system and its specification often have one name.
      const testName = kind === 'spec' ? `${name}-spec` : name;
      const files = [
        { path: join(session.folder, folder, `${name}${extension}`), text: source(name) },
        { path: join(session.folder, 'test', `${testName}.test${extension}`), text: test(name, surroundings) },
      ];
      refuseToOverwrite(files.map(({ path }) => path));
      for (const { path, text } of files) write(path, text);
      const written = files.map(({ path }) => relative(session.folder, path));
      const tryIt = `npx assay ${command(name, extension)}`;
      const testIt =
        runner === 'vitest' ? `npx vitest run ${written[1]}` : `node --import assay/typescript --test ${written[1]}`;
      for (const path of written) session.print(`Wrote ${path}`);
      if (folder !== 'specs' && builtInFiles(folder).has(name)) {
        session.note(`In this folder, your ${kind} "${name}" takes the place of the built-in one of that name.`);
      }
      session.print(`Try it:  ${tryIt}\nTest it: ${testIt}`);
      session.printJson({ written, tryIt, testIt });
    });
}

function parseKind(text: string): Kind {
  if (text in KINDS) return text as Kind;
  throw new AssayError('bad-argument', `there is no kind of plugin "${text}"`, didYouMean(text, Object.keys(KINDS)));
}

function parseName(text: string): string {
  if (/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(text) && text !== 'none') return text;
  throw new AssayError(
    'bad-argument',
    `a plugin cannot be called "${text}"`,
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

function refuseToOverwrite(paths: readonly string[]): void {
  const taken = paths.filter((path) => existsSync(path));
  if (taken.length === 0) return;
  throw new AssayError(
    'bad-argument',
    `this would overwrite ${taken.join(' and ')}`,
    'Choose another name; nothing was written.',
  );
}

function write(path: string, text: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { flag: 'wx' });
  } catch (error) {
    throw new AssayError(
      'bad-argument',
      `cannot write ${path}: ${messageOf(error)}`,
      'Go to a folder that you may write.',
      {
        cause: error,
      },
    );
  }
}

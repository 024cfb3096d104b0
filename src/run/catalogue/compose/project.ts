import { basename, dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { didYouMean } from '../../../core/kernel/did-you-mean.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { isFile } from '../../../core/reading/files.js';
import { readEnvFile } from './env-file.js';
import { ignoredFileKeys } from './ignored-keys.js';
import type { Variables } from './interpolation.js';
import { projectFiles, withEnvFiles } from './project-files.js';
import { mergeServices, pathSchema, type Service, serviceSchema } from './service.js';
import { readYaml, type YamlDocument } from './yaml-file.js';

/** The merged contents of compose files. */
export interface Project {
  readonly name: string;
  readonly folder: string;
  /** The compose files and the files of variables that it starts from. */
  readonly files: readonly string[];
  /** The profiles that `COMPOSE_PROFILES` enables. `*` stands for all. */
  readonly profiles: readonly string[];
  /** Each service's `environment` includes the values from `env_file`, and has no null values. */
  readonly services: ReadonlyMap<string, Service>;
  readonly configs: Readonly<Record<string, Text>>;
  readonly secrets: Readonly<Record<string, Text>>;
  /** The `name` of each network that has one, by its key. */
  readonly networks: ReadonlyMap<string, string>;
  /** The keys outside `services` that have no effect. */
  readonly ignored: ReadonlySet<string>;
  /** What may have been read differently than the user means it. */
  readonly warnings: ReadonlySet<string>;
  readonly variables: {
    /** The names of those without a value. */
    readonly unset: ReadonlySet<string>;
    /** The names of those that a service would inherit, if they had a value. */
    readonly absent: ReadonlySet<string>;
    /** The names of those whose value came from the shell. */
    readonly ofShell: ReadonlySet<string>;
    /** The names of those that have a value, and are used without a default. */
    readonly needed: ReadonlySet<string>;
    /** The texts that depend on a variable. A service's variable from outside is there as `NAME=value`. */
    readonly filled: ReadonlySet<string>;
  };
  /** By service: required files of `env_file` that do not exist. */
  readonly missingFiles: ReadonlyMap<string, readonly string[]>;
  /** By service. */
  readonly absentVariables: ReadonlyMap<string, AbsentVariables>;
}

/** The variables that parts of a service would inherit, if they had a value. */
type AbsentVariables = Readonly<Record<'variables' | 'image' | 'postStart', string[]>>;

/** A config or a secret. It has neither field if it is stored externally. */
type Text = { readonly file?: string | undefined; readonly content?: string | undefined } | null;

type Shell = Readonly<Record<string, string | undefined>>;

const PROJECT_NAME = 'COMPOSE_PROJECT_NAME';

function fileSchema(folder: string) {
  const path = pathSchema(folder);
  const paths = z.preprocess((value) => [value ?? []].flat(), z.array(path));
  const texts = z
    .record(z.string(), z.object({ file: path, content: z.string(), environment: z.string() }).partial().nullable())
    .nullish();
  const included = z.object({ path: paths, env_file: paths.optional(), project_directory: path.optional() });
  return z.looseObject(
    {
      name: z.string().optional(),
      include: z
        .array(z.preprocess((each) => (typeof each === 'string' ? { path: each } : each), included))
        .default([]),
      services: z.record(z.string(), z.record(z.string(), z.unknown(), 'must have attributes').nullable()).nullish(),
      networks: z
        .record(z.string(), z.looseObject({ name: z.string(), external: z.unknown() }).partial().nullable())
        .nullish(),
      volumes: z.record(z.string(), z.looseObject({}).nullable()).nullish(),
      configs: texts,
      secrets: texts,
    },
    'must be a mapping with `services`',
  );
}

/**
 * Reads compose files as `docker compose -f A -f B` does. A folder stands for the files that Compose finds there.
 *
 * @throws AssayError `bad-file`, naming file and line
 */
export function readProject(places: readonly string[], shell: Shell): Project {
  const variables = {
    unset: new Set<string>(),
    absent: new Set<string>(),
    ofShell: new Set<string>(),
    needed: new Set<string>(),
    filled: new Set<string>(),
  };
  const warnings = new Set<string>();
  const ofShell = (folder: string): Variables => ({
    get(name) {
      if (name === 'PWD') return folder;
      if (shell[name] !== undefined) variables.ofShell.add(name);
      return shell[name];
    },
    onUnset: (name) => void variables.unset.add(name),
    onNeeded: (name) => void (name === 'PWD' || name === PROJECT_NAME || variables.needed.add(name)),
    onFilled: (text) => void variables.filled.add(text),
    onInherited(name, value) {
      variables[value === undefined ? 'absent' : 'needed'].add(name);
      if (value !== undefined) variables.filled.add(`${name}=${value}`);
    },
    onWarning: (text) => void warnings.add(text),
  });
  const { files, envFiles } = projectFiles(places, ofShell(resolve(places[0] ?? '')));
  const folder = dirname(files[0] as string);
  const readAs = (name: string) => {
    const reader = new Reader(name);
    reader.readGroup(files, { folder, envFiles, outer: ofShell(folder) });
    return reader;
  };
  const ofFolder = basename(folder)
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '')
    .replace(/^[_-]+/, '');
  // The files may both set the project's name and use it as a variable, so they may have to be read again.
  const first = readAs(ofFolder);
  const reader = first.name === ofFolder ? first : readAs(first.name);
  if (reader.services.size === 0) {
    throw new AssayError(
      'bad-file',
      `${files.join(' and ')} has no services`,
      'Name a compose file with the key `services`.',
    );
  }
  return { ...reader, folder, files: [...files, ...envFiles], variables, warnings };
}

interface Group {
  /** The base folder for relative paths. */
  readonly folder: string;
  readonly envFiles?: readonly string[] | undefined;
  /** The variables of the shell, or of the file that includes this group. They override those of `envFiles`. */
  readonly outer: Variables;
  /** The chain of files that include this group, to detect a cycle. */
  readonly above?: readonly string[];
}

class Reader {
  profiles: string[] = [];
  readonly services = new Map<string, Service>();
  readonly configs: Record<string, Text> = {};
  readonly secrets: Record<string, Text> = {};
  readonly networks = new Map<string, string>();
  readonly ignored = new Set<string>();
  readonly missingFiles = new Map<string, string[]>();
  readonly absentVariables = new Map<string, AbsentVariables>();

  /** @param name the project's name, unless the files or `COMPOSE_PROJECT_NAME` give one */
  constructor(public name: string) {}

  /** Reads files in order. Each overrides the earlier ones. */
  readGroup(files: readonly string[], group: Group): void {
    const { folder, outer, envFiles = [join(folder, '.env')].filter(isFile), above = [] } = group;
    const given = withEnvFiles(outer, envFiles);
    const chosenName = given.get(PROJECT_NAME) || undefined;
    const projectName = chosenName ?? this.name;
    const variables = { ...given, get: (name: string) => (name === PROJECT_NAME ? projectName : given.get(name)) };
    if (above.length === 0) this.profiles = (given.get('COMPOSE_PROFILES') ?? '').split(',').map((each) => each.trim());
    const services = new Map<string, Service>();
    const again = files.find((path) => above.includes(path));
    if (again) throw new AssayError('bad-file', `${again} includes itself`, 'Correct its `include`.');
    for (const file of files.flatMap((path) => readFile(path, folder, variables))) {
      const { path } = file;
      for (const key of ignoredFileKeys(file.top)) this.ignored.add(key);
      if (above.length === 0) this.name = chosenName ?? file.name ?? this.name;
      for (const kind of ['configs', 'secrets'] as const) {
        for (const [name, text] of Object.entries(file[kind] ?? {})) {
          const content = text?.environment && variables.get(text.environment);
          if (content) variables.onFilled?.(content);
          this[kind][name] = text?.environment ? { content } : text;
        }
      }
      for (const [key, network] of Object.entries(file.networks ?? {}))
        if (network?.name ?? network?.external) this.networks.set(key, network.name ?? key);
      for (const { path: paths, env_file, project_directory } of file.include) {
        const inner = project_directory ?? dirname(paths[0] ?? path);
        this.readGroup(paths, { folder: inner, envFiles: env_file, outer: variables, above: [...above, path] });
      }
      for (const all of [services, this.services]) {
        for (const name of all.keys()) if (file.drops(name)) all.delete(name);
      }
      for (const name of Object.keys(file.services ?? {})) {
        const earlier = services.get(name) ?? this.services.get(name) ?? {};
        services.set(name, mergeServices(file.without(name, earlier), extended(file, name, variables)));
      }
    }
    for (const [name, service] of services) this.services.set(name, this.resolved(name, service, variables, folder));
  }

  private resolved(
    name: string,
    { env_file: files = [], ...service }: Service,
    variables: Variables,
    folder: string,
  ): Service {
    const missing = files.filter(({ path, required }) => required && !isFile(path)).map(({ path }) => path);
    if (missing.length > 0) this.missingFiles.set(name, missing);
    const absent: AbsentVariables = { variables: [], image: [], postStart: [] };
    this.absentVariables.set(name, absent);
    const inherit = (part: keyof AbsentVariables, key: string, value: string | undefined): void => {
      variables.onInherited?.(key, value);
      if (value === undefined) absent[part].push(key);
    };
    let ofFiles: Record<string, string> = {};
    for (const { path, format } of files.filter((file) => isFile(file.path))) {
      const known = {
        ...variables,
        get: (key: string) => variables.get(key) ?? service.environment?.[key] ?? ofFiles[key],
        onInherited: (key: string, value: string | undefined) => inherit('variables', key, value),
      };
      ofFiles = { ...ofFiles, ...readEnvFile(path, known, format === 'raw') };
    }
    for (const [key, value] of Object.entries(ofFiles)) variables.onFilled?.(`${key}=${value}`);
    const filled = (part: keyof AbsentVariables, values: Record<string, string | null> = {}) =>
      Object.fromEntries(
        Object.entries(values).flatMap(([key, given]) => {
          const value = given ?? variables.get(key);
          if (given === null) inherit(part, key, value);
          return value === undefined ? [] : [[key, value]];
        }),
      );
    const { build, environment, post_start } = service;
    return {
      ...service,
      environment: filled('variables', { ...ofFiles, ...environment }),
      ...(post_start && {
        post_start: post_start.map((each) => ({ ...each, environment: filled('postStart', each.environment) })),
      }),
      ...(build && { build: { context: folder, ...build, args: filled('image', build.args) } }),
    };
  }
}

type ComposeFile = ReturnType<typeof asFile>;

/** One entry for each document of the file. */
function readFile(path: string, folder: string, variables: Variables): ComposeFile[] {
  return readYaml(path, variables).map((document) => asFile(document, path, folder));
}

function asFile({ content, cleared, parse }: YamlDocument, path: string, folder: string) {
  const top = parse(fileSchema(folder), content);
  return {
    ...top,
    top,
    path,
    service(name: string): Service {
      const given = Object.entries(top.services?.[name] ?? {}).filter(([, value]) => value !== null);
      return parse(serviceSchema(folder), Object.fromEntries(given), ['services', name]);
    },
    /** Whether a tag removes the service that earlier files have defined. */
    drops(name: string): boolean {
      const isTagged = cleared.some(
        ([part, service = name, below]) => part === 'services' && service === name && !below,
      );
      return isTagged && !Object.hasOwn(top.services ?? {}, name);
    },
    /**
     * Copies an earlier definition of the service, leaving out the keys that this file tags `!reset` or `!override`.
     */
    without(name: string, earlier: Service): Service {
      const left = structuredClone(earlier);
      // A null command means that of the image.
      for (const key of ['command', 'entrypoint'] as const) if (top.services?.[name]?.[key] === null) delete left[key];
      for (const [, , ...keys] of cleared.filter(([part, service = name]) => part === 'services' && service === name)) {
        const last = keys.pop();
        if (last === undefined) return {};
        delete keys.reduce((value, key) => Object(value[key]), Object(left))[last];
      }
      return left;
    },
  };
}

function extended(file: ComposeFile, name: string, variables: Variables, chain: readonly string[] = []): Service {
  const { extends: base, ...service } = file.service(name);
  if (base === undefined) return service;
  const link = `${file.path}: the service ${name}`;
  if (chain.includes(link)) throw new AssayError('bad-file', `${link} extends itself`, 'Correct its `extends`.');
  const others = base.file === undefined ? [file] : readFile(base.file, dirname(base.file), variables);
  const names = others.flatMap((other) => Object.keys(other.services ?? {}));
  if (!names.includes(base.service)) {
    const what = `${link} extends ${base.service}, which ${base.file ?? file.path} does not have`;
    throw new AssayError('bad-file', what, didYouMean(base.service, names));
  }
  const inherited = others.reduce<Service>(
    (earlier, other) =>
      mergeServices(other.without(base.service, earlier), extended(other, base.service, variables, [...chain, link])),
    {},
  );
  return mergeServices(file.without(name, inherited), service);
}

import { existsSync } from 'node:fs';
import { delimiter, join, relative, resolve } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { describeMachines } from '../../run/catalogue/compose/cluster.js';
import { namedFiles } from '../../run/catalogue/compose/named-files.js';
import { readSetup } from '../../run/catalogue/compose/setup.js';
import { composeAdapterSource, guestAdapterSource } from './adapter-templates.js';
import { LEAST_NODES } from './byzantine-templates.js';
import { TODO } from './literals.js';

/** What the user has: compose files, or a program. */
export interface AdapterFlags {
  readonly compose?: string;
  readonly services?: string;
  readonly bin?: string;
  readonly byzantine?: boolean;
}

/** The adapter of a user's own server. */
export interface NewAdapter {
  readonly source: string;
  readonly backend: 'docker' | 'sim';
  /** The nodes and companions, in words. */
  readonly machines?: string;
  /** The service that each node runs. */
  readonly nodes?: Readonly<Record<string, string>>;
  readonly leftOut: readonly string[];
  /** The variables of the shell that the adapter reads. */
  readonly ofShell: readonly string[];
  /** The lines that only the user can write. */
  readonly todos: readonly { readonly line: number; readonly text: string }[];
}

/**
 * `assay new system NAME` with `--compose` or `--bin`.
 *
 * @param folder the working folder
 * @throws AssayError `bad-file` or `bad-argument`
 */
export function newAdapter(name: string, flags: AdapterFlags, folder: string): NewAdapter {
  const adapter =
    flags.bin === undefined ? ofCompose(name, flags, folder) : ofProgram(name, flags.bin, folder, flags.byzantine);
  const todos = adapter.source.split('\n').flatMap((line, index) => {
    const text = line.trimStart();
    return text.startsWith(TODO) ? [{ line: index + 1, text: text.slice(TODO.length) }] : [];
  });
  return { ...adapter, todos };
}

function ofCompose(name: string, flags: AdapterFlags, folder: string): Omit<NewAdapter, 'todos'> {
  const setup = readSetup(flags, folder);
  const isByzantine = flags.byzantine;
  if (isByzantine && setup.members.length < LEAST_NODES) {
    const message = `--byzantine needs ${LEAST_NODES} nodes or more, and the compose file has ${setup.members.length}`;
    throw new AssayError(
      'bad-argument',
      message,
      'Add replicas to the compose file, or list all replicas with --services.',
    );
  }
  const places = namedFiles(flags.compose ?? '', folder);
  const { ofShell, absent } = setup.project.variables;
  const origin = places.map((path) => relative(folder, path) || 'the compose file').join(' and ');
  return {
    source: composeAdapterSource({ name, folder: join(folder, 'systems'), isByzantine }, setup, { places, origin }),
    // Only the simulator has twins.
    backend: isByzantine ? 'sim' : 'docker',
    machines: describeMachines(setup),
    nodes: Object.fromEntries(setup.members.map(({ id, service }) => [id, service])),
    leftOut: setup.leftOut,
    ofShell: [...new Set([...ofShell, ...absent])],
  };
}

function ofProgram(name: string, bin: string, folder: string, isByzantine = false): Omit<NewAdapter, 'todos'> {
  const path = resolve(folder, bin);
  const isPath = bin !== '' && existsSync(path);
  const places = /^[^\\/]+$/.test(bin) ? (process.env.PATH ?? '').split(delimiter) : [];
  if (!isPath && !places.some((place) => existsSync(join(place, bin)))) {
    const wayOut = 'Name a Linux executable, a command in PATH, a .wasm module, a script or a folder of Go code.';
    throw new AssayError('bad-file', `--bin: there is no file ${path}`, wayOut);
  }
  const source = guestAdapterSource(
    { name, folder: join(folder, 'systems'), isByzantine },
    isPath ? path : bin,
    isPath,
  );
  return { source, backend: 'sim', leftOut: [], ofShell: [] };
}

import { statSync } from 'node:fs';
import { AssayError } from '../../../core/kernel/errors.js';
import { type ComposedCluster, clusterOf } from './cluster.js';
import { namedFiles, splitAtCommas } from './named-files.js';
import { type Project, readProject } from './project.js';

/** The values of `--compose` and `--services`. */
export interface ComposeFlags {
  readonly compose?: string | undefined;
  readonly services?: string | undefined;
}

/** What the flags name. */
export interface ComposeSetup extends ComposedCluster {
  readonly project: Project;
}

/** @throws AssayError `bad-file` or `bad-argument` */
export function readSetup({ compose = '', services }: ComposeFlags, folder: string): ComposeSetup {
  const project = readProject(namedFiles(compose, folder), process.env);
  return { ...clusterOf(project, services === undefined ? undefined : splitAtCommas(services)), project };
}

/** A campaign asks for its setup several times in each run. */
const known = new Map<string, { readonly setup: ComposeSetup; readonly stamp: string }>();

/**
 * A setup that runs as it is, without an adapter.
 *
 * @throws AssayError as {@link readSetup} does; `unsupported` if its services rely on what is not carried over
 */
export function runnableSetup(flags: ComposeFlags): ComposeSetup {
  const key = JSON.stringify([process.cwd(), flags.compose, flags.services]);
  const earlier = known.get(key);
  if (earlier && earlier.stamp === stampOf(earlier.setup)) return earlier.setup;
  const setup = readSetup(flags, process.cwd());
  if (setup.lacks.length > 0) {
    throw new AssayError(
      'unsupported',
      ['the compose file relies on settings that Assay does not support:', ...setup.lacks].join('\n  '),
      'Override them in a second file, and pass both: --compose A,B. Or create an adapter with `assay new system NAME --compose FILE`, and edit it.',
    );
  }
  known.set(key, { setup, stamp: stampOf(setup) });
  return setup;
}

function stampOf({ project, members, companions }: ComposeSetup): string {
  const mounted = [...members, ...companions].flatMap(({ files }) => Object.values(files));
  const paths = [...project.files, ...mounted.flatMap(({ path }) => path ?? [])];
  return JSON.stringify([
    paths.map((path) => statSync(path, { throwIfNoEntry: false })?.ctimeMs),
    [...project.variables.ofShell, ...project.variables.unset, ...project.variables.absent].map(
      (name) => process.env[name],
    ),
  ]);
}

/** `assay/compose`: lets an adapter take values from compose files, so that it holds no copy of a variable or a secret. */

import { fileURLToPath } from 'node:url';
import type { StartAndVolumes } from '../../../core/contracts/companions.js';
import type { NamedImage } from '../../../core/contracts/system.js';
import { enumerated } from '../../../core/kernel/count.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { containersOf } from './members.js';
import { readProject } from './project.js';
import { startOf } from './start-and-volumes.js';

/** The settings of services, with their variables replaced. Each throws an `AssayError` if the files lack the setting. */
export interface ComposeSettings {
  image(service: string): NamedImage;
  /** The entry point and the command. */
  command(service: string): readonly string[];
  /** A variable of `environment` or `env_file`. */
  variable(service: string, name: string): string;
  /** Those of these variables that have a value. Compose passes on a variable without `=` only if it is set. */
  variables(service: string, names: readonly string[]): Record<string, string>;
  /** The text of a config or a secret, by its path in the container. */
  file(service: string, path: string): string;
  healthCheck(service: string): readonly string[];
  postStart(service: string): NonNullable<StartAndVolumes['postStart']>;
}

/**
 * Reads compose files as `docker compose` does, with the variables of the shell and of `.env`.
 *
 * @param places the files, or their folder
 * @param needs variables that must have a value. Compose would take an empty one.
 * @example
 * const compose = readCompose([new URL('../compose.yaml', import.meta.url)], { needs: ['DB_PASSWORD'] });
 * const env = { PASSWORD: compose.variable('db1', 'PASSWORD') };
 * @throws AssayError `bad-file`
 */
export function readCompose(
  places: readonly URL[],
  { needs = [] }: { readonly needs?: readonly string[] } = {},
): ComposeSettings {
  const project = readProject(
    places.map((place) => fileURLToPath(place)),
    process.env,
  );
  const [file] = project.files;
  const setVariables = 'in your shell, or in the file .env beside the compose file';
  const unset = needs.filter((name) => project.variables.unset.has(name) || project.variables.absent.has(name));
  if (unset.length > 0)
    throw new AssayError('bad-file', `${file} needs a value for ${enumerated(unset)}`, `Set it ${setVariables}.`);
  const required = <Value>(service: string, what: string, value: Value | undefined): Value => {
    if (value !== undefined) return value;
    const missing = project.missingFiles.get(service) ?? [];
    throw new AssayError(
      'bad-file',
      `the adapter needs ${what} of the service ${service}, which ${file} does not give`,
      missing.length > 0
        ? `Restore ${enumerated(missing)}.`
        : `If it comes from a variable, set that ${setVariables}. Otherwise correct the adapter.`,
    );
  };
  const containers = new Map([...project.services.keys()].map((name) => [name, containersOf(name, project)[0]]));
  return {
    image: (service) => required(service, 'the image', containers.get(service)?.image),
    command: (service) => required(service, 'the command', containers.get(service)?.command),
    variable: (service, name) => required(service, `the variable ${name}`, containers.get(service)?.env[name]),
    variables(service, names) {
      const env = required(service, 'the variables', containers.get(service)?.env);
      return Object.fromEntries(Object.entries(env).filter(([name]) => names.includes(name)));
    },
    file: (service, path) => required(service, `the file ${path}`, containers.get(service)?.files[path]?.text),
    healthCheck: (service) => required(service, 'the health check', containers.get(service)?.healthCheck),
    postStart: (service) => required(service, '`post_start`', startOf(project.services.get(service) ?? {}).postStart),
  };
}

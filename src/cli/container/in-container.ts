import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ContainerRelauncher } from '../../backends/docker/relaunch/relaunch.js';
import { IN_CONTAINER_VARIABLE } from '../../backends/docker/relaunch/view.js';
import type { NeedsContainerError } from '../../backends/needs-container.js';
import { runsFromSource } from '../../backends/package-files.js';
import { AssayError } from '../../core/kernel/errors.js';
import { BISECT_SKIP, EXIT } from '../exit-codes.js';
import { withProgressIfSlow } from '../output/with-progress.js';
import type { Session } from '../session.js';

/** The flags that say where a command stores results. */
interface Places {
  readonly results?: string;
  readonly resume?: string;
  readonly bugs?: string;
  readonly pack?: string;
  /** The node on which `debug` runs a command, whose exit code it passes on. */
  readonly exec?: string;
}

/** Executes the command line again inside a container. Never throws. */
export async function runInContainer(
  args: readonly string[],
  places: Places,
  lack: NeedsContainerError,
  session: Session,
): Promise<void> {
  try {
    const relaunch = await withProgressIfSlow(session, 'preparing a container', (view) =>
      findContainer(lack, view.show),
    );
    session.note(`Starting again in a container, ${relaunch.rights.description}: ${lack.message}.`);
    const { wanted } = lack;
    if (wanted) {
      const { handOverImages } = await import('../../guests/image/hand-over.js');
      const receive = async (folder: string) =>
        (await relaunch.run([...nodeArguments('./main'), folder], process)) === 0;
      await withProgressIfSlow(session, 'preparing the images', (view) => handOverImages(wanted, receive, view.show));
    }
    const code = await relaunch.run([...nodeArguments('../main'), ...args], process, writtenBy(places));
    if (places.exec === undefined && ![...Object.values<number>(EXIT), BISECT_SKIP].includes(code)) {
      throw new AssayError('harness', `the container exited with code ${code}`, 'Give the Docker engine more memory.');
    }
    session.exitCode = code;
  } catch (error) {
    session.fail(error);
  }
}

/** A resumed campaign stores its runs beside itself, which may be outside `--results`. */
function writtenBy({ results, resume, pack, bugs }: Places): string[] {
  const named = resume !== undefined && existsSync(resume) ? resolve(resume) : undefined;
  const campaign = named && (statSync(named).isDirectory() ? realpathSync(named) : dirname(named));
  return [
    ...[results, bugs].flatMap((path) => (path === undefined ? [] : resolve(path))),
    ...[campaign, pack].flatMap((path) => (path ? dirname(resolve(path)) : [])),
  ];
}

/** @throws AssayError that says what this machine lacks, and why no container helps */
export async function describeContainer(lack: NeedsContainerError): Promise<string> {
  const { rights } = await findContainer(lack, () => {});
  return `they run in a container, ${rights.description}, because ${lack.message}`;
}

async function findContainer(
  lack: NeedsContainerError,
  onProgress: (text: string) => void,
): Promise<ContainerRelauncher> {
  if (process.env[IN_CONTAINER_VARIABLE]) throw lack;
  try {
    return await ContainerRelauncher.find(nodeArguments('./main'), onProgress);
  } catch (error) {
    if (!(error instanceof AssayError)) throw error;
    // If an engine answers, say first how to make it work. Only Linux can do without it.
    const ofEngine = error.code === 'no-engine' ? undefined : error.wayOut;
    const wayOut =
      ofEngine && process.platform === 'linux' ? `${ofEngine} Without a container: ${lack.wayOut}` : ofEngine;
    throw new AssayError(
      lack.code,
      `${lack.message}. Assay cannot use a container instead: ${error.message}`,
      wayOut ?? lack.wayOut,
    );
  }
}

function nodeArguments(module: string): string[] {
  const url = new URL(`${module}.${runsFromSource() ? 'ts' : 'js'}`, import.meta.url);
  return [...(runsFromSource() ? ['--import', 'tsx'] : []), fileURLToPath(url)];
}

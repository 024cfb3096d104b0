import { initialNodeFiles } from '../../backends/docker/containers/first-files.js';
import type { NodeCommand, OwnOfNode, ServerImage } from '../../core/contracts/system.js';
import { plainVariables, sourcingEnvFile, textOf } from '../hosting/env-file.js';
import type { GuestNode, LaunchSpec } from '../hosting/guest-node.js';
import { refuseForeignServer } from './foreign-server.js';
import { commandLineOf, populateDisk, type RootFileSystem, realPath } from './root.js';

const DOCKERS_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** What a node or a companion runs from an image. It fills the machine's disk if that is new. */
export function launchOfImage(
  { disk, clock, incarnation, isDiskNew }: GuestNode,
  { image, root }: { readonly image: ServerImage; readonly root: RootFileSystem },
  { command, env, envFile, files = {}, modes, beside = {} }: NodeCommand,
  { dataFolder, hostNames, volumes, postStart }: Pick<OwnOfNode, 'dataFolder' | 'hostNames' | 'volumes' | 'postStart'>,
): LaunchSpec {
  const workingFolder = ('name' in image && image.workingFolder) || root.workingFolder;
  if (isDiskNew) {
    // Called only for its check: it throws if a path is not absolute.
    initialNodeFiles({ files });
    // The simulator has only one user, so it needs root's folders if any program is root's.
    const user = postStart?.find((each) => /^(root|0)(:|$)/.test(each.user ?? ''))?.user;
    populateDisk(
      disk.system,
      root,
      { image, user, dataFolder, volumes, workingFolder, files, modes },
      Math.round(1000 * clock.wallMs()),
    );
  }
  const text = envFile === undefined ? '' : textOf(disk.system, realPath(root, envFile));
  const variables = text === undefined ? undefined : plainVariables(text);
  const prepared = (args: readonly string[]) => (variables ? args : sourcingEnvFile(envFile as string, args));
  const args = commandLineOf(root, image, command);
  const environment = { PATH: DOCKERS_PATH, ...root.env, ...env, ...variables, PWD: workingFolder };
  if (incarnation === 0) refuseForeignServer(root, args[0] ?? '', environment);
  return {
    program: root.program,
    args: prepared(args),
    env: environment,
    adaptersEnv: { ...env, ...variables },
    files: {},
    ownPaths: Object.keys(files),
    hostName: hostNames?.[0],
    beside: Object.fromEntries(Object.entries(beside).map(([name, args]) => [name, prepared(args)])),
  };
}

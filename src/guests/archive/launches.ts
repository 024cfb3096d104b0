import { hostPathOf, type LaunchSpec } from '../linux/launch.js';
import type { FromSupervisor } from '../linux/wire/messages.js';
import { type HostAccessObserver, type HostFileUse, localPathOf, openedArchivePart } from './host.js';

/** The node has these folders in place of the machine's. */
const OF_NODE = { always: /^\/(dev|proc|sys|assay\/java)(\/|$)/, withoutImage: /^\/(assay|run|tmp)(\/|$)/ } as const;

/** The launch with the files of the opened archive in place of this machine's. */
export function launchFromArchive(launch: LaunchSpec): LaunchSpec {
  const image = openedArchivePart('machine');
  if (image === undefined) return launch;
  const mounts = Object.entries(launch.mounted ?? {}).map(([path, source]) => [path, localPathOf(source)]);
  // The adapter runs inside the archive, and may write such a path into a node's settings.
  return { ...launch, image, shared: [], mounted: { ...Object.fromEntries(mounts), [image]: image } };
}

/** Tells the observer of a file that a program has used. */
export function reportFileUse(
  observer: HostAccessObserver,
  launch: LaunchSpec,
  used: Pick<FromSupervisor<'usedFile'>, 'named' | 'real' | 'isOwn' | 'isRead' | 'isListed'>,
): void {
  const { image = '', mounted, links, isOfHarness } = launch;
  const { named, real, isOwn, isRead, isListed } = used;
  const use = isListed ? 'listed' : isRead ? 'read' : 'seen';
  if (OF_NODE.always.test(real)) return;
  if (isOfHarness) return void (isOwn || observer.onHarnessUse?.(real, use));
  const tell = (path: string, how: HostFileUse): void => {
    const source = hostPathOf({ mounted: { ...mounted, ...links } }, path);
    if (!OF_NODE.always.test(source)) observer.onUse(source === path ? image : '', source, how);
  };
  if (isOwn && isRead && image !== '') observer.onDiskRead?.(image, real);
  if (named !== real) tell(named, 'linked');
  // A file of the node hides the machine's, such as /etc/passwd. But folders that both have are merged.
  if (!isOwn || (isListed && (image !== '' || !OF_NODE.withoutImage.test(real)))) tell(real, use);
}

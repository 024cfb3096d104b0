import { posix } from 'node:path';
import type { ClusterOptions } from '../../backends/cluster.js';
import { requireCopies } from '../../backends/docker/containers/image-recipe.js';
import { NeedsContainerError } from '../../backends/needs-container.js';
import { optionSetsOf } from '../../backends/upgrades.js';
import { type ContainerNode, forNode, imageOf, type ServerImage, type System } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { nodeIds } from '../../core/kernel/ids.js';
import { openedArchivePart } from '../archive/host.js';
import { hostPathOf } from '../linux/launch.js';
import { findRootFs, requireRootFsSource } from './find-root.js';
import type { RootFileSystem } from './root.js';

/** The image of each node of a cluster, with its files. */
export type NodeImages = ReadonlyMap<NodeId, { readonly image: ServerImage; readonly root: RootFileSystem }>;

/** @throws AssayError as {@link findRootFs} does */
export async function nodeImagesOf(
  options: Pick<ClusterOptions, 'system' | 'systemOptions' | 'upgrades' | 'nodes' | 'onProgress'>,
  container: ContainerNode,
): Promise<NodeImages> {
  const { system, nodes, onProgress } = options;
  const versions = optionSetsOf(options);
  const roots = new Map<NodeId, { image: ServerImage; root: RootFileSystem }>();
  for (const id of nodes) {
    const image = imageOf(forNode(container, id), versions);
    const find = (version: unknown) => {
      const [program = ''] = container.command({ id, nodes, options: version, firstOptions: versions[0] }).command;
      return findRootFs({ system: system.name, image, program, onProgress });
    };
    roots.set(id, { image, root: await find(options.systemOptions) });
    // Check every version now: without an image, this machine may lack the program of one of them.
    for (const version of versions) await find(version);
  }
  return roots;
}

/** Where this machine has a path of the first node's image. */
export function hostPathInImage(roots: NodeImages, path: string): string {
  const [first] = roots.values();
  const { mounted = {}, folder, workingFolder = '/' } = first?.root ?? {};
  return hostPathOf({ mounted, image: folder }, posix.resolve(workingFolder, path));
}

/** Why nodes cannot restart with the system's other version, if that needs an image and there is no engine. */
export async function whyNoOtherVersion(
  system: System,
  container: ContainerNode,
  options: unknown,
): Promise<string | undefined> {
  const other = system.upgrades?.otherVersion(options as never);
  if (other === undefined) return undefined;
  const versions = optionSetsOf({ system, systemOptions: options, upgrades: [other] });
  try {
    await requireRoot(system, container, versions.at(-1), versions);
  } catch (error) {
    if (error instanceof AssayError && error.code === 'no-engine') return error.message;
    // Other troubles hit the first version too, and are reported when the run starts.
  }
  return undefined;
}

/**
 * Fails early if {@link nodeImagesOf} would lack something, without building anything.
 *
 * @param versions all options with which nodes run
 */
export async function requireRoot(
  system: System,
  container: ContainerNode,
  options: unknown,
  versions: readonly unknown[] = [options],
): Promise<void> {
  const nodes = nodeIds(system.defaultNodes);
  const id = nodes[0] as NodeId;
  const image = imageOf(forNode(container, id), versions);
  if ('copy' in image && !openedArchivePart('images')) requireCopies(system.name, image);
  const [program = ''] = container.command({ id, nodes, options, firstOptions: versions[0] }).command;
  try {
    await requireRootFsSource({ system: system.name, image, program, onProgress: () => {} });
  } catch (error) {
    const images = [id, ...Object.keys(container.perNode ?? {})].map((each) =>
      imageOf(forNode(container, each), [options]),
    );
    if (error instanceof NeedsContainerError) error.wanted = { system: system.name, images };
    throw error;
  }
}

/** Facts for the report, which also let a replay detect that an image has changed. */
export function imageFactsOf(
  roots: NodeImages,
  { system, systemOptions }: Pick<ClusterOptions, 'system' | 'systemOptions'>,
): Record<string, string> {
  const all = [...new Map([...roots.values()].map(({ root }) => [root.program.hash, root])).values()];
  return {
    program: all.map(({ name, program }) => `${name} (${program.way})`).join(', '),
    programHash: [all.map(({ program }) => program.hash), system.settingsHash?.(systemOptions as never) ?? []]
      .flat()
      .join(', '),
    ...all[0]?.program.facts,
  };
}

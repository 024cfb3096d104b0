import { resolve } from 'node:path';
import type { ImageDockerfile, ImageRecipe, OwnBuild, ServerImage } from '../../core/contracts/system.js';
import { cachedOnDisk } from '../../core/modules/disk-cache.js';
import { isFolder } from '../../core/reading/files.js';
import { localPath } from '../../core/reading/local-path.js';
import { buildContextOf } from '../docker/containers/build-context.js';
import { tagOf } from '../docker/containers/image-build.js';
import { hashOfRelease } from '../releases/hashes.js';
import { buildPartsOf, type CodeHashes, partName, SCRIPT_EXTENSION, SOURCES_PREFIX } from './build.js';
import { filesIn, hashOfFile, hashOfValue } from './file-hashes.js';

export const DPKG_STATUS_FILE = '/var/lib/dpkg/status';

export interface BuiltImage {
  readonly digest: string;
  /** The text of its {@link DPKG_STATUS_FILE}. */
  packageList(): string | Promise<string>;
}

/**
 * The code of an image. One that Assay builds is known by what goes into it, because its digest differs between machines,
 * and between versions of Assay.
 */
export async function buildOfImage(image: ServerImage, built: BuiltImage): Promise<CodeHashes> {
  if ('name' in image)
    return image.build ? ofDockerfile(image.build, built) : { [`the image ${image.name}`]: built.digest };
  if ('dockerfile' in image) return ofDockerfile(image, built);
  // A target of Assay's own Dockerfile installs Debian's server of that name.
  const {
    packages = [],
    files = {},
    copy = {},
    run = [],
    programs = {},
  }: ImageRecipe = 'target' in image ? { packages: [`${image.target}-server`] } : image;
  const scripts = Object.entries(files).filter(([path, text]) => SCRIPT_EXTENSION.test(path) || text.startsWith('#!'));
  const recipe = hashOfValue([packages, scripts, run]);
  const copied = Object.values(copy).map(localPath);
  return {
    [`${SOURCES_PREFIX} an image (${recipe.slice(0, 8)})`]: recipe,
    ...Object.fromEntries(
      Object.values(programs).map((each) => [`${each.package} ${each.release}`, hashOfRelease(each)]),
    ),
    ...buildPartsOf(
      new Map(copied.map((path) => [path, isFolder(path) ? filesIn(path, /./) : [path]])),
      "the image's copy of ",
    ),
    ...(packages.length > 0 && { [`Debian's ${packages.join(', ')}`]: await hashOfPackages(packages, built) }),
  };
}

function ofDockerfile(image: OwnBuild | ImageDockerfile, { digest }: BuiltImage): CodeHashes {
  const own = 'context' in image ? image : undefined;
  const context = own && localPath(own.context);
  const dockerfile = context ? resolve(context, own?.dockerfile ?? 'Dockerfile') : localPath(image.dockerfile ?? '');
  const basis = [own?.target, ...Object.entries(own?.args ?? {}).map((pair) => pair.join('='))].filter(
    (word) => word !== undefined,
  );
  // Cached by the digest: a change of the context that leaves the image as it was is no new build.
  const hash = cachedOnDisk([SOURCES_PREFIX, digest], basis, () => {
    const all = buildContextOf(dockerfile, context);
    const results = all.flatMap(({ name }) => /^(.+\/)[^/]+\/(run|campaign|bug)\.json$/.exec(name)?.[1] ?? []);
    const skipped = [...new Set(['.git/', 'results/', 'node_modules/assay/', ...results])];
    const files = all.filter(
      ({ name }) => !/(\/|\.log)$/.test(name) && !skipped.some((folder) => name.startsWith(folder)),
    );
    return hashOfValue([hashOfFile(dockerfile), tagOf({ name: 'image', basis, files })]);
  });
  return { [[SOURCES_PREFIX, partName(dockerfile), ...basis].join(' ')]: hash };
}

const known = new Map<string, string>();

/** Covers the versions of these packages, and of all that they depend on. */
async function hashOfPackages(packages: readonly string[], built: BuiltImage): Promise<string> {
  const key = `${built.digest} ${packages}`;
  const earlier = known.get(key);
  if (earlier) return earlier;
  const field = (name: string, entry = ''): string => new RegExp(`^${name}: (.*)`, 'm').exec(entry)?.[1] ?? '';
  const nameIn = (text: string): string => text.trim().replace(/[\s:=].*/, '');
  const installed = new Map((await built.packageList()).split('\n\n').map((entry) => [field('Package', entry), entry]));
  const needed = new Set(packages.map(nameIn));
  for (const name of needed)
    for (const other of field('Depends', installed.get(name)).split(/[,|]/)) needed.add(nameIn(other));
  const hash = hashOfValue([...needed].map((name) => [name, field('Version', installed.get(name))]));
  known.set(key, hash);
  return hash;
}

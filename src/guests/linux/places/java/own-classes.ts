// Whose code a class is, by its package.
import { posix } from 'node:path';
import { type CodeOrigin, isConsensusName } from '../own-code.js';
import { type ChosenFunctions, hasPathParts, withoutLibraries } from '../places.js';
import type { StoredClass } from './class-path.js';

/** The part of a package that names a project: `org/apache/ratis`, `com/acme` or `kv`. */
const PROJECT =
  /^(org\/(apache|eclipse)|(com|io)\/(github|gitlab|google|alibaba|alipay)|com|org|net|io|dev|edu|info|ch|cn|de|eu|fr|it|me|nl|ru|uk)\/[^/]+(?=\/)|^[^/]+(?=\/)/;

/** What precedes the usual package of a library that a build has moved into its own. */
const SHADING =
  /^(.*\/)?(thirdparty|shaded?|shadow|repackaged|relocated)\/(?=.*\/)|^.*?\/(?=(io\/(netty|grpc)|com\/google|org\/slf4j)\/)/;

/** Libraries that are often packed into the user's jar, or have a name that suggests consensus. */
const WELL_KNOWN =
  /^(javax?|jakarta|kotlinx?|scala|clojure|groovy|io\/(netty|grpc)|com\/(google\/\w+|fasterxml)|ch\/qos|org\/(slf4j|rocksdb|springframework|apache\/(logging|log4j|commons)))$/;

export interface ClassFilter {
  readonly mainClass?: string | undefined;
  /** They take the place of the usual choice. */
  readonly packages?: readonly string[] | undefined;
}

export interface ChosenClass {
  readonly stored: StoredClass;
  readonly isOwn: boolean;
}

/** The classes that count, and what is left out, in sentences. */
export function chooseClasses(
  all: readonly StoredClass[],
  { mainClass, packages }: ClassFilter,
): ChosenFunctions<ChosenClass> {
  const originOf = originsOf(all, mainClass);
  const candidates = all.map((stored) => {
    const origin = originOf(stored);
    return { stored, origin, isOwn: origin === 'own' };
  });
  // ZooKeeper has none of the usual words.
  if (!packages) return withoutLibraries(candidates, (part) => isConsensusName(part) || part.includes('/quorum/'));
  const chosen = candidates.filter(({ stored }) => packages.some((part) => isChosenBy(part, stored)));
  const limit = "The adapter's `packages` name nothing on the class path. Assay cannot see the methods of the JDK.";
  return { chosen, limits: chosen.length > 0 ? [] : [limit] };
}

/**
 * Tells the origins of these classes. The user's are those of the main class's project and those in folders. So is the
 * rest of the main class's jar, unless it has libraries in it.
 */
function originsOf(all: readonly StoredClass[], mainClass = ''): (stored: StoredClass) => CodeOrigin {
  const main = mainClass.replaceAll('.', '/');
  const jar = all.find(({ name }) => name === main)?.jar;
  const own = new Set([projectOf(main)].filter((each) => !WELL_KNOWN.test(each)));
  for (const holder of [undefined, jar]) {
    const projects = new Set(all.flatMap((each) => (each.jar === holder ? projectOf(each.name) : [])));
    if (![...projects].some((each) => WELL_KNOWN.test(each))) for (const each of projects) own.add(each);
  }
  return ({ name }) => {
    const project = projectOf(name);
    if (own.has(project)) return 'own';
    return { library: project.replaceAll('/', '.'), part: WELL_KNOWN.test(project) ? '' : name.replace(SHADING, '') };
  };
}

function projectOf(name: string): string {
  return PROJECT.exec(name.replace(SHADING, ''))?.[0] ?? '';
}

/** Whether an entry of `packages` names the class, its package or its jar. A project does not stand for what it shades. */
function isChosenBy(part: string, { name, jar = '' }: StoredClass): boolean {
  const file = posix.basename(jar);
  if (part === file || part === file.replace(/(-\d.*)?\.jar$/, '')) return true;
  return hasPathParts(part, name.replaceAll('$', '/')) && !hasPathParts(part, SHADING.exec(name)?.[0] ?? '');
}

/** Whether it names the class's very package, or the class. Then even generated code counts. */
export function isNamedExactlyBy(part: string, { name }: StoredClass): boolean {
  const end = `/${part.replaceAll('.', '/')}`;
  return [posix.dirname(name), name.split('$')[0]].some((each) => `/${each}`.endsWith(end));
}

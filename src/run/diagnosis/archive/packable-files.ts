// Says which files may come into an archive without being named. No pattern finds every secret, so all others stay out.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, type Stats } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageFolder } from '../../../backends/package-files.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { cacheFolder, lastingCacheFolder } from '../../../core/modules/cache-folder.js';
import { readPart } from '../../../core/reading/files.js';
import { INSTALLED } from '../../../core/secrets/secret-files.js';
import { checkoutAround, folderContains, pathFromProject } from '../../../guests/linux/project.js';

/** Sources, what is compiled from them, and the manifests without which they do not load. */
const CODE =
  /\.([cm]?[jt]sx?|py[ci]?|rb|p[lm]|php|lua|go|rs|java|kt|scala|clj|exs?|erl|c|h|cc|cpp|proto|tla|qnt|jar|class|beam|dll|(deps|runtimeconfig)\.json)$|\/(package\.json|tsconfig\.json|go\.(mod|sum)|pyvenv\.cfg)$/;

/** How a Linux program, a module of WebAssembly and a script begin. */
const PROGRAM_STARTS = ['\x7fELF', '\0asm', '#!'];

/** Installed software that {@link INSTALLED} lacks, and what a system generates for its C library, its JVM and TLS. */
const OF_SYSTEM =
  /^\/usr\/(lib\w*|share)\/|^\/usr\/local\/(lib\w*|share|s?bin)\/|^\/etc\/(ld\.so\.|ld-musl-|ssl\/certs\/|pki\/ca-trust\/|crypto-policies\/|java[^/]*\/|(nsswitch|host|resolv|gai)\.conf$|(passwd|group|hosts|hostname|localtime|timezone|services|protocols|profile|locale\.alias|\w+[-_](release|version))$)/;

/** What version managers such as pyenv install, and the files that choose a version. */
const OF_VERSION_MANAGER =
  /\/\.(\w+env|asdf|nvm|sdkman|rustup)\/(version$|(versions|installs|candidates|toolchains)\/)|\/\.(\w+-version|tool-versions)$/;

/** A larger file is not compared with those of git or of a package. */
const MOST_COMPARED_BYTES = 2 ** 26;

/** A file that a run has used. */
export interface UsedFile {
  /** The folder of its image; empty for this machine. */
  readonly root: string;
  /** Without symbolic links. */
  readonly path: string;
  readonly status: Stats;
}

/** Why a file may be packed. A file of the `system` lies where packages do, but a user may have written it. */
export type Provenance = 'package' | 'system' | 'code' | 'git';

interface TrackedFiles {
  readonly paths: ReadonlySet<string>;
  /** git's hashes of their contents. */
  readonly blobs: ReadonlySet<string>;
}

export class PackableFiles {
  /** What git has said about each checkout that it could not read. */
  readonly gitErrors: string[] = [];
  private readonly checkouts = new Map<string, TrackedFiles>();
  private readonly packagedSettings = new Map<string, ReadonlySet<string>>();
  /** Assay's own files and builds. */
  private readonly ofAssay = [
    cacheFolder(),
    lastingCacheFolder(),
    ...['dist', 'docker', 'src'].map((name) => join(packageFolder(), name)),
  ].flatMap((folder) => tryOrUndefined(() => realpathSync(folder)) ?? []);

  constructor(private readonly project: string) {}

  /** Undefined if only the user can know that the file has no secret. */
  provenanceOf(file: UsedFile): Provenance | undefined {
    // A project may lie below /usr/share.
    const named = file.root ? file.path : pathFromProject(file.path, this.project);
    if (this.isOfPackage(file, named)) return 'package';
    if (OF_SYSTEM.test(named) || isOfJdk(file, /\/(conf\/|release$)/g)) return 'system';
    if (isCode(file) || (!file.root && this.ofAssay.some((folder) => folderContains(folder, file.path)))) return 'code';
    return this.isTracked(file) ? 'git' : undefined;
  }

  private isOfPackage(file: UsedFile, named: string): boolean {
    const { root, path } = file;
    if (INSTALLED.test(named) || OF_VERSION_MANAGER.test(path) || isOfJdk(file, /\/lib\//g)) return true;
    const settings = getOrAdd(this.packagedSettings, root, () => packagedSettingsOf(root));
    return path.startsWith('/etc/') && settings.has(`${path} ${hashOf(file, 'md5')}`);
  }

  /** A copy of a tracked file counts too, as a build or an image has them. */
  private isTracked(file: UsedFile): boolean {
    const own = file.root ? undefined : checkoutAround(dirname(file.path));
    if (own !== undefined && this.trackedIn(own).paths.has(file.path)) return true;
    if (checkoutAround(this.project) === undefined) return false;
    return this.trackedIn(this.project).blobs.has(hashOf(file, 'sha1', `blob ${file.status.size}\0`) ?? '');
  }

  private trackedIn(checkout: string): TrackedFiles {
    return getOrAdd(this.checkouts, checkout, () => {
      const entries = [...this.indexOf(checkout).matchAll(/\d+ (\w+) \d\t([^\0]+)/g)];
      return {
        paths: new Set(entries.map(([, , path = '']) => join(checkout, path))),
        blobs: new Set(entries.map(([, blob = '']) => blob)),
      };
    });
  }

  private indexOf(cwd: string): string {
    try {
      return execFileSync('git', ['ls-files', '--stage', '-z'], {
        cwd,
        encoding: 'utf8',
        stdio: 'pipe',
        maxBuffer: 2 ** 30,
      });
    } catch (error) {
      const { code, stderr, message } = Object(error);
      const why = code === 'ENOENT' ? 'git is not installed' : String(stderr || message).split('\n')[0];
      this.gitErrors.push(`Assay cannot tell which files of ${cwd} git tracks: ${why}`);
      return '';
    }
  }
}

/** A file of shell that is only sourced is no program: mostly it sets variables. */
function isCode({ root, path, status }: UsedFile): boolean {
  if (CODE.test(path) || (path.endsWith('.sh') && (status.mode & 0o111) !== 0)) return true;
  const head = readPart(root + path, 0, 4).toString('latin1');
  return PROGRAM_STARTS.some((start) => head.startsWith(start));
}

/** A JDK may be unpacked anywhere. */
function isOfJdk({ root, path }: UsedFile, part: RegExp): boolean {
  return [...path.matchAll(part)].some(({ index }) =>
    ['bin/java', 'lib/modules'].every((name) => existsSync(join(root + path.slice(0, index), name))),
  );
}

/** The files in /etc as Debian's packages have brought them: each path with its MD5. */
function packagedSettingsOf(root: string): Set<string> {
  const status = tryOrUndefined(() => readFileSync(`${root}/var/lib/dpkg/status`, 'utf8')) ?? '';
  return new Set(status.match(/(?<=^ )\/etc\/\S+ [\da-f]{32}/gm));
}

function hashOf({ root, path, status }: UsedFile, algorithm: string, header = ''): string | undefined {
  if (status.size > MOST_COMPARED_BYTES) return undefined;
  return createHash(algorithm)
    .update(header)
    .update(readFileSync(root + path))
    .digest('hex');
}

// Takes out of what is being packed all that may be secret. `supplied.ts` puts it back on the other machine.

import { realpathSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { readPart } from '../../../core/reading/files.js';
import { secretsIn } from '../../../core/secrets/plain-data.js';
import { referenceTo, variablesReferredToBy, withReferences } from '../../../core/secrets/references.js';
import { secretKindOf } from '../../../core/secrets/secret-files.js';
import { ARCHIVE_PARTS } from '../../../guests/archive/host.js';
import { folderContains, pathFromProject } from '../../../guests/linux/project.js';
import type { FileTree } from './file-tree.js';
import { type LeftOut, UNTRACKED } from './manifest.js';
import { PackableFiles } from './packable-files.js';

const PIECE = { bytes: 2 ** 22, overlap: 2 ** 12 } as const;

/** What the user has named for an archive. A path is one of this machine, or an absolute one in an image. */
export interface Named {
  /** Files and folders that come in although git does not track them, unless they look like secrets. */
  readonly files: readonly string[];
  /** Files, and variables of images, that come in although they look like secrets. */
  readonly secrets: readonly string[];
}

interface Packed {
  readonly project: string;
  /** By their folders in the archive. */
  readonly trees: ReadonlyMap<string, FileTree>;
  readonly answers: Record<string, unknown>;
  /** The run's options, which already have references in place of their secrets. */
  readonly options: unknown;
}

export interface Omissions {
  readonly leftOut: LeftOut;
  /** The names that have had no effect. */
  readonly unmatched: Named;
  readonly gitErrors: readonly string[];
}

/** Marks each file that stays out as unread in its tree, and replaces the secrets in the answers by references. */
export function leaveOut(packed: Packed, named: Named): Omissions & Pick<Packed, 'answers'> {
  const matched = { files: new Set<string>(), secrets: new Set<string>() };
  const isNamed: IsNamed = (as, isMeant) => {
    const names = named[as].filter(isMeant);
    for (const name of names) matched[as].add(name);
    return names.length > 0;
  };
  const packable = new PackableFiles(packed.project);
  const files = leaveFilesOut(packed, packable, isNamed);
  const variables = Object.fromEntries(variablesReferredToBy(packed.options).map((name) => [name, process.env[name]]));
  const withoutSecrets = (answer: unknown): unknown => {
    const { env, ...rest } = Object(answer);
    if (env === undefined) return withReferences('', answer, variables);
    const pairs = Object.entries<string>(env).map(([name, value]) => {
      const isKept = secretsIn({ [name]: value }).length === 0 || isNamed('secrets', (each) => each === name);
      return [name, isKept ? value : referenceTo(value, name, variables)];
    });
    return { ...withReferences('', rest, variables), env: Object.fromEntries(pairs) };
  };
  const answers = Object.entries(packed.answers).map(([key, answer]) => [key, withoutSecrets(answer)]);
  const unmatched = (as: keyof Named): string[] => named[as].filter((name) => !matched[as].has(name));
  return {
    answers: Object.fromEntries(answers),
    leftOut: { files, variables: Object.keys(variables).sort() },
    unmatched: { files: unmatched('files'), secrets: unmatched('secrets') },
    gitErrors: packable.gitErrors,
  };
}

type IsNamed = (as: keyof Named, isMeant: (name: string) => boolean) => boolean;

function leaveFilesOut({ trees, project }: Packed, packable: PackableFiles, isNamed: IsNamed): LeftOut['files'] {
  const files: LeftOut['files'] = [];
  for (const [part, { root, entries, links }] of trees) {
    const pathOf = (name: string): string => (root ? name : (tryOrUndefined(() => realpathSync(resolve(name))) ?? ''));
    for (const [path, entry] of entries) {
      const { isRead, status } = entry;
      if (!isRead || status.size === 0) continue;
      const provenance = packable.provenanceOf({ root, path, status });
      const isWanted = isNamed('files', (name) => pathOf(name).startsWith('/') && folderContains(pathOf(name), path));
      // A mounted secret is often a link to a file with a meaningless name.
      const [secret] = [...(links.get(path) ?? []), path]
        .map((name) => (root ? name : pathFromProject(name, project)))
        .flatMap((name) => secretKindOf(name, piecesOf(root + path), provenance === 'package') ?? []);
      const kind = secret ?? (provenance || isWanted ? undefined : UNTRACKED);
      if (kind === undefined || isNamed('secrets', (name) => pathOf(name) === path)) continue;
      entry.isRead = false;
      files.push({ part, path, kind, isNeeded: !entry.isOnlyCopied });
    }
  }
  return files;
}

function* piecesOf(file: string): Generator<string> {
  for (let at = 0; ; at += PIECE.bytes - PIECE.overlap) {
    const piece = readPart(file, at, PIECE.bytes);
    yield piece.toString('latin1');
    if (piece.length < PIECE.bytes) return;
  }
}

/** A file of an archive as its users know it: `./tls/key.pem`, or `image 3fa2c1: /etc/key.pem`. */
export function shownFile(part: string, path: string, project: string): string {
  if (part !== ARCHIVE_PARTS.machine) return `image ${posix.basename(part).slice(0, 12)}: ${path}`;
  const relative = posix.relative(project, path);
  return relative === '..' || relative.startsWith('../') ? path : `./${relative}`;
}

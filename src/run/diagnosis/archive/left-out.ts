// Takes the secrets out of what is being packed. `supplied.ts` puts them back on the other machine.

import { realpathSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { readPart } from '../../../core/reading/files.js';
import { mapSettings, secretsOfSetting } from '../../../core/secrets/find-secrets.js';
import { referenceTo, variablesReferredToBy, withReferences } from '../../../core/secrets/references.js';
import { secretKindOf } from '../../../core/secrets/secret-files.js';
import { ARCHIVE_PARTS } from '../../../guests/archive/host.js';
import type { FileTree } from './file-tree.js';
import type { LeftOut } from './manifest.js';

const PIECE = { bytes: 2 ** 22, overlap: 2 ** 12 } as const;

interface Packed {
  /** By their folders in the archive. */
  readonly trees: ReadonlyMap<string, FileTree>;
  readonly answers: Record<string, unknown>;
  /** The run's options, which already have references in place of their secrets. */
  readonly options: unknown;
}

interface WithoutSecrets {
  readonly answers: Record<string, unknown>;
  readonly leftOut: LeftOut;
  /** Those of `wanted` that name no secret. */
  readonly unmatched: readonly string[];
}

/**
 * Marks each secret file in the trees as unread, and replaces the secrets in the answers by references.
 *
 * @param wanted the files and the images' variables that the user has named, which stay
 */
export function leaveSecretsOut({ trees, answers, options }: Packed, wanted: readonly string[]): WithoutSecrets {
  const matched = new Set<string>();
  const isWanted = (isMeant: (name: string) => boolean): boolean => {
    for (const name of wanted.filter(isMeant)) matched.add(name);
    return wanted.some(isMeant);
  };
  const files: LeftOut['files'] = [];
  for (const [part, { root, entries, links }] of trees) {
    for (const [path, entry] of entries) {
      if (!entry.isRead) continue;
      // A mounted secret is often a link to a file with a meaningless name.
      const names = [...(links.get(path) ?? []), path];
      const [kind] = names.flatMap((name) => secretKindOf(name, piecesOf(root + path)) ?? []);
      const isMeant = (name: string): boolean =>
        part === ARCHIVE_PARTS.machine ? tryOrUndefined(() => realpathSync(resolve(name))) === path : name === path;
      if (kind === undefined || isWanted(isMeant)) continue;
      entry.isRead = false;
      files.push({ part, path, kind, isNeeded: !entry.isOnlyCopied });
    }
  }
  const variables = Object.fromEntries(variablesReferredToBy(options).map((name) => [name, process.env[name]]));
  const withoutSecrets = (answer: unknown): unknown => {
    const env: Record<string, string> = Object(answer).env ?? {};
    return mapSettings(answer, (name, value) => {
      if (!Object.hasOwn(env, name) || env[name] !== value) return withReferences(name, value, variables);
      const isKept = secretsOfSetting(name, value).length === 0 || isWanted((each) => each === name);
      return isKept ? value : referenceTo(value, name, variables);
    });
  };
  const rest = Object.fromEntries(Object.entries(answers).map(([key, answer]) => [key, withoutSecrets(answer)]));
  return {
    answers: rest,
    leftOut: { files, variables: Object.keys(variables).sort() },
    unmatched: wanted.filter((name) => !matched.has(name)),
  };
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

import { readFileSync } from 'node:fs';
import { arch, cpus, platform, release } from 'node:os';
import { join } from 'node:path';
import { packageFolder } from '../../backends/package-files.js';

let facts: Readonly<Record<string, string>> | undefined;

/**
 * Versions of Assay, Node and the machine, for the report. They are cached, because reading them for each run would
 * noticeably slow down short runs.
 */
export function harnessFacts(): Record<string, string> {
  facts ??= {
    assay: assayVersion(),
    node: process.version,
    platform: `${platform()} ${release()} ${arch()}, ${cpus().length} cores`,
  };
  return { ...facts };
}

export function assayVersion(): string {
  const manifest = JSON.parse(readFileSync(join(packageFolder(), 'package.json'), 'utf8')) as { version: string };
  return manifest.version;
}

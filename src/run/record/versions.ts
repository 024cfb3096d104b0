import { arch, cpus, platform, release } from 'node:os';
import { assayBuild } from './assay-build.js';

let facts: Readonly<Record<string, string>> | undefined;

/**
 * Versions of Assay, Node and the machine, for the report. They are cached, because reading them for each run would
 * noticeably slow down short runs.
 */
export function harnessFacts(): Record<string, string> {
  facts ??= {
    assay: assayBuild().version,
    node: process.version,
    platform: `${platform()} ${release()} ${arch()}, ${cpus().length} cores`,
  };
  return { ...facts };
}

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { type BuildTool, runTool } from './tool.js';

export const maven: BuildTool = {
  command: 'mvn',
  manifest: 'pom.xml',
  howToInstall:
    'Install Maven, and a JDK of version 17 or newer. On Debian: apt-get install maven default-jdk-headless',
  says: {
    step: /^\[INFO\] (?:Download\w+ from \S+ \S+\/|--- )(\S+)/,
    offline: /unknown host|name resolution|Connection (refused|timed out)|is unreachable|in offline mode/i,
    noSuchVersion: /Could not (find|transfer) artifact|was not found in|Failure to find/,
    tooOld: /release version \d+ not supported|invalid (target release|flag: --release)|requires Maven version/,
  },
  howToList: (name) => `Your Maven repository lists the releases of ${name}.`,
  async build(job) {
    await runTool(maven, job, ['--batch-mode', `-Drelease.version=${job.release}`, 'package']);
    const jars = join(job.folder, 'target', 'lib');
    const jar = `${job.package.replace(/.*:/, '')}-${job.release}.jar`;
    if (existsSync(join(jars, jar))) return jars;
    const wayOut = 'In pom.xml, take its version from the property release.version, and copy all jars to that folder.';
    throw new AssayError('plugin', `\`mvn package\` has left no ${jar} in target/lib`, wayOut);
  },
};

import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { isFolder } from '../../core/reading/files.js';
import { fileTextOrEmpty } from '../build/file-hashes.js';
import { foldersAbove } from './sources.js';
import { type BuildTool, namesIn, runTool } from './tool.js';

const USER_SETTINGS = ['.m2/settings.xml', '.m2/toolchains.xml', '.mavenrc'];

export const maven: BuildTool = {
  command: 'mvn',
  manifest: 'pom.xml',
  howToInstall:
    'Install Maven, and a JDK of version 17 or newer. On Debian: apt-get install maven default-jdk-headless',
  outputFolder: 'target',
  variables: /^(MAVEN_(ARGS|OPTS|CONFIG)|JAVA_HOME|JAVA_TOOL_OPTIONS|_JAVA_OPTIONS|JDK_JAVAC?_OPTIONS)$/,
  variablesNamedIn: (file) => (/\.(xml|properties)$/.test(file) ? namesIn(file, /(?:\$\{|<name>!?)env\.(\w+)/g) : []),
  pathsNamedIn,
  readSettings: () => USER_SETTINGS.map((name) => fileTextOrEmpty(join(homedir(), name))),
  says: {
    step: /^\[INFO\] (?:Download\w+ from \S+ \S+\/|--- )(\S+)/,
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

/** The modules, the parent, folders such as that of the resources, and the `.mvn` that Maven would find. */
function pathsNamedIn(file: string): string[] {
  if (basename(file) !== maven.manifest) return [];
  const [folder, text] = [dirname(file), fileTextOrEmpty(file)];
  const named = namesIn(
    file,
    /<(?:module|relativePath|directory|(?:test)?[sS]ourceDirectory)>\s*(?:\$\{(?:project\.)?basedir\}\/)?(\.\.[^<\s]*)/g,
  );
  const parent = text.includes('<parent>') && !text.includes('<relativePath') ? ['../pom.xml'] : [];
  const settings = [folder, ...foldersAbove(folder)].map((each) => join(each, '.mvn')).find(isFolder);
  return [...named, ...parent, ...(settings ? [relative(folder, settings)] : [])];
}

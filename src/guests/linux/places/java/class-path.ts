// The classes in the jars and folders of a class path.
import { readFileSync } from 'node:fs';
import {
  contentOf,
  createJarEntry,
  type JarEntry,
  manifestValue,
  readJar,
  writeJar,
} from '../../../../backends/build/jar.js';
import { tryOrUndefined } from '../../../../core/kernel/thrown.js';

const CLASS = /\.class$/;

/** Folders of a jar that are not packages: those of a multi-release jar, and of Spring Boot. */
const ABOVE_PACKAGES = /^(META-INF\/versions\/\d+|(BOOT|WEB)-INF\/classes)\//;
const NESTED_JAR = /^(BOOT|WEB)-INF\/lib\/.*\.jar$/;

/** A changed class would not match it. */
const SIGNATURE = /^META-INF\/[^/]*\.(SF|RSA|DSA|EC)$/i;

export interface StoredClass {
  /** With slashes, as its path tells. */
  readonly name: string;
  /** The path of its jar. Undefined in a folder. */
  readonly jar?: string;
  readonly isSigned?: boolean;
  /** @throws RangeError if it is damaged */
  read(): Buffer;
}

/** A jar, or a class file in a folder. */
export interface CodeFile {
  readonly classes: readonly StoredClass[];
  /** What `java -jar` would start. */
  readonly mainClass?: string | undefined;
  /** The file with these classes replaced. Undefined if it has none of them. */
  with(changed: ReadonlyMap<StoredClass, Buffer>): Buffer | undefined;
}

export interface FoundFile {
  /** As the program sees it. */
  readonly path: string;
  readonly onMachine: string;
  /** Undefined for a jar. */
  readonly className?: string;
  /** The jar or folder of its module, if it is on the module path. */
  readonly module?: string;
}

/** @throws RangeError if it is unreadable, or a malformed jar */
export function openCodeFile({ path, onMachine, className }: FoundFile): CodeFile {
  const bytes = tryOrUndefined(() => readFileSync(onMachine));
  if (!bytes) throw new RangeError('it cannot be read');
  if (className === undefined) return openJar(path, bytes);
  const only: StoredClass = { name: className, read: () => bytes };
  return { classes: [only], with: (changed) => changed.get(only) };
}

function openJar(path: string, bytes: Buffer): CodeFile {
  const jar = readJar(bytes);
  const isSigned = jar.entries.some(({ name }) => SIGNATURE.test(name));
  const parts = jar.entries.map((entry) => openEntry(path, entry, isSigned));
  return {
    classes: parts.flatMap((part) => part?.classes ?? []),
    mainClass: manifestValue(jar, 'Start-Class') ?? manifestValue(jar, 'Main-Class'),
    with(changed) {
      const contents = parts.map((part) => part?.with(changed));
      if (!contents.some(Boolean)) return undefined;
      const entries = jar.entries.map((entry, at) =>
        contents[at] ? { ...entry, ...createJarEntry(entry.name, contents[at], entry.modified) } : entry,
      );
      return writeJar({ ...jar, entries: entries.filter(({ name }) => !SIGNATURE.test(name)) });
    },
  };
}

function openEntry(jar: string, entry: JarEntry, isSigned: boolean): CodeFile | undefined {
  if (NESTED_JAR.test(entry.name)) return openJar(`${jar}/${entry.name}`, contentOf(entry));
  if (!CLASS.test(entry.name)) return undefined;
  const name = entry.name.replace(ABOVE_PACKAGES, '').replace(CLASS, '');
  const only: StoredClass = { name, jar, isSigned, read: () => contentOf(entry) };
  return { classes: [only], with: (changed) => changed.get(only) };
}

import { ftruncateSync } from 'node:fs';
import { hashOfFile, hashOfValue } from '../../../backends/build/file-hashes.js';
import { announceBuild } from '../../../core/modules/builds.js';
import { statOf } from '../../../core/reading/files.js';
import { hostAccess } from '../../archive/host.js';
import type { SupervisorBinaries } from '../build.js';
import type { LaunchSpec } from '../launch.js';
import { cachedFile, guestPathInCache } from './cache.js';
import { classListOf } from './class-list.js';
import type { JavaCommand } from './command.js';
import { dumpClasses } from './dump.js';
import { expandClassPath } from './manifests.js';
import type { NodeFileView } from './node-view.js';
import type { JvmInstrumentation } from './probes.js';

/** Raise it with any change to the list of classes or to the options of the dump. */
const FORMAT = 1;

/** The user has chosen an archive or none, or the JVM would reject ours, and then run even without its own. */
const RULES_OUT = [
  /^-(Xshare|XX:[+-]?(SharedArchiveFile|ArchiveClassesAtExit|RequireSharedSpaces|AOT|DumpLoadedClassList))/,
  /^-XX:[+-]?(UseZGC|UseCompactObjectHeaders|ObjectAlignmentInBytes)|^-XX:-(UseCompressed|CompactStrings)/,
  /^-(Xbootclasspath|Djava\.system\.class\.loader|p=|-(module-path|upgrade-module-path|patch-module|limit-modules))/,
];

const OWN_ARCHIVE = /^-XX:(SharedArchiveFile|AOTCache)=/;

/** The archives that this thread has made while a run was packed, so that the pack has all that it takes to make them. */
const observed = new Set<string>();

interface Node {
  readonly build: SupervisorBinaries;
  readonly launch: LaunchSpec;
  readonly view: NodeFileView;
}

/**
 * The options that give a JVM an archive of its classes, parsed and verified. The archive is made first if the cache
 * lacks it. They name none if the JVM cannot use it.
 *
 * @throws Error if this machine has failed to make it
 */
export function archiveOptions(
  command: JavaCommand,
  probes: JvmInstrumentation | undefined,
  { build, launch, view }: Node,
): string[] {
  const { home, version, options, mainClass } = command;
  // The user's archive does not match the copies, and the JVM would complain on stdout, which may carry messages.
  if (probes && options.some((option) => OWN_ARCHIVE.test(option)))
    return [version < 25 ? '-Xlog:cds*=off' : '-Xlog:cds*=off,aot*=off'];
  if (options.some((option) => RULES_OUT.some((rule) => rule.test(option)))) return [];
  const classPath = leadingJars(command.classPath, view);
  if (classPath.length === 0 || view.isOnDisk(`${home}/bin/java`)) return [];
  const copies = probes?.copies ?? {};
  const paths = expandClassPath(classPath, view);
  const jars = paths.map((path) => copies[path] ?? view.onMachine(path)).filter((file) => statOf(file)?.isFile());
  const runtime = view.onMachine(`${home}/lib`);
  // The JVM rejects an archive if the time of a jar has changed.
  const stamps = jars.map((file) => [hashOfFile(file), Math.floor((statOf(file)?.mtimeMs ?? 0) / 1000)]);
  const jvm = [home, hashOfFile(`${runtime}/server/libjvm.so`), statOf(`${runtime}/modules`)?.size];
  const key = hashOfValue([FORMAT, jvm, classPath, paths, stamps, mainClass, probes?.key]).slice(0, 16);

  // An empty file remembers that there is no archive.
  const write = (output: number): void => {
    const classList = classListOf({ jars, mainClass, runtime });
    if (!classList) return;
    const java = [`${home}/bin/java`, ...(probes?.options ?? []), '-cp', classPath.join(':')] as const;
    const { end } = announceBuild('archiving the classes of the Java program, so that it starts faster');
    try {
      if (!dumpClasses({ build, launch, command: java, copies, classList }, output)) ftruncateSync(output);
    } finally {
      end();
    }
  };
  const isPacking = hostAccess.observer?.onAnswer !== undefined;
  for (const path of [...paths, `${home}/lib/classlist`]) view.keepInPack(path);
  const file = cachedFile(`classes-${key}.jsa`, write, isPacking && !observed.has(key));
  if (isPacking) observed.add(key);
  if (statOf(file)?.size === 0) return [];
  // The JVM would remark on stdout that an option such as `--add-opens` keeps it from using a part of the archive.
  return [`-XX:SharedArchiveFile=${guestPathInCache(file)}`, version < 25 ? '-Xlog:cds=off' : '-Xlog:cds=off,aot=off'];
}

/** HotSpot archives only the jars that come before the first folder. A jar on the node's disk may change at any time. */
function leadingJars(classPath: readonly string[], view: NodeFileView): string[] {
  const present = classPath.filter((path) => view.isOnDisk(path) || statOf(view.onMachine(path)));
  const end = present.findIndex((path) => view.isOnDisk(path) || !statOf(view.onMachine(path))?.isFile());
  return present.slice(0, end < 0 ? undefined : end).map((path) => view.realPath(path));
}

import { writeSync } from 'node:fs';
import { constants } from 'node:os';
import { hostAccess } from '../../archive/host.js';
import { reportFileUse } from '../../archive/launches.js';
import type { SupervisorBinaries } from '../build.js';
import type { LaunchSpec } from '../launch.js';
import { Supervisor } from '../supervisor.js';
import type { FromSupervisor, SyscallAnswer } from '../wire/messages.js';
import { GUEST_CACHE_PATH, guestPathInCache, javaCache } from './cache.js';

const FOLDER = { path: '/assay/dump', file: 1, mode: 0o40755 } as const;
const ARCHIVE = 'classes.jsa';
const LIST = '/assay/classes.txt';

/** The user's limits are meant for nodes, and must not decide whether there is an archive. */
const LIMITS = { memoryMiB: 4096, diskMiB: 1024, threads: 256 } as const;

/** An archive that is made with the serial collector fits G1 too. */
const OPTIONS = [
  ...['-Xshare:dump', `-XX:SharedArchiveFile=${ARCHIVE}`, `-XX:SharedClassListFile=${LIST}`],
  ...['-Xmx512m', '-XX:+UseSerialGC', '-XX:-UsePerfData', '-Xlog:disable'],
];

export interface ClassDumpJob {
  readonly build: SupervisorBinaries;
  readonly launch: LaunchSpec;
  /** The command `java`, and its options for the class path. */
  readonly command: readonly [string, ...string[]];
  readonly copies: Readonly<Record<string, string>>;
  readonly classList: string;
}

/**
 * Lets the node's JVM write an archive into an open file. It runs under a supervisor of its own, so that it sees the
 * node's image and paths, and writes the same bytes each time.
 *
 * @returns false if the JVM refuses
 * @throws Error if this machine has failed, as with a full disk
 */
export function dumpClasses({ build, launch, command, copies, classList }: ClassDumpJob, output: number): boolean {
  const supervisor = new Supervisor(build, LIMITS);
  const { wire } = supervisor;
  wire.send('putFile', FOLDER);
  wire.send('putText', { path: LIST, content: classList });
  wire.send('prepareJvms', { path: GUEST_CACHE_PATH, pathOnMachine: javaCache() });
  supervisor.share(launch, FOLDER.path);
  for (const text of [...command, ...OPTIONS]) wire.send('argument', { text });
  let lastFile: number = FOLDER.file;
  let archive: number | undefined;
  const handle = (report: FromSupervisor): SyscallAnswer | undefined => {
    switch (report.kind) {
      case 'jvm':
        for (const [path, copy] of Object.entries(copies)) wire.send('cover', { path, source: guestPathInCache(copy) });
        return {};
      case 'usedFile':
        return void (hostAccess.observer && reportFileUse(hostAccess.observer, launch, report));
      case 'fileCreate':
        lastFile++;
        if (report.name === ARCHIVE) archive = lastFile;
        return { result: lastFile };
      case 'fileWrite':
        for (let done = 0; report.file === archive && done < report.bytes.length; )
          done += writeSync(output, report.bytes, done, report.bytes.length - done, report.offset + done);
        return {};
      default:
        return undefined;
    }
  };
  const end = supervisor.runAlone(
    { program: command[0], pinsHost: true, onlyComputes: true, reportsUses: hostAccess.observer !== undefined },
    handle,
  );
  if (end.kind === 'unsupported') throw new Error(`the JVM ${end.what}`);
  if (end.kind === 'killed' && end.signal === constants.signals.SIGKILL) throw new Error('the JVM was killed');
  return end.kind === 'exited' && end.code === 0;
}

import type { SimulatorLimitation, UnsupportedCall } from '../guest.js';
import { nameOfErrno } from './errno.js';

/** What C libraries and runtimes try in every process, and do well without. */
const ROUTINE =
  /^(rseq|clone3|membarrier|pidfd_open|CLONE_PIDFD|\w+_mempolicy|mbind|\/sys\/(fs\/cgroup|kernel\/mm|devices)\/.*|\/proc\/pressure\/.*)$/;

/** How programs spell the errors that hardly anything but a refusal causes. */
const WORDS: Readonly<Record<string, RegExp>> = {
  EROFS: /read-only file system/i,
  ENOSYS: /function not implemented/i,
  EOPNOTSUPP: /operation not supported|\bENOTSUP\b/i,
  ENOPROTOOPT: /protocol not available/i,
  EAFNOSUPPORT: /address family not supported|protocol family unavailable/i,
  EPROTONOSUPPORT: /protocol not supported/i,
  ESOCKTNOSUPPORT: /socket type not supported/i,
};

/** A class loader that hides the JVM's boot classes, as those of OSGi may, fails at the first probe. */
const LACKS_PROBE = /(NoClassDefFoundError|ClassNotFoundException)\W+assay[./]Probe\b/;
const WITHOUT_PROBES = "Turn the probes off with `packages: []` in the adapter's `node`.";

export function unsupportedCallOf(what: string, errno: number): UnsupportedCall {
  return { what, error: nameOfErrno(errno), isRoutine: ROUTINE.test(what) };
}

/** The limit of the simulator behind a process's last words, if they tell of something that it was refused, or of Assay's probes. */
export function simulatorLimitIn(line: string, refusals: readonly UnsupportedCall[]): SimulatorLimitation | undefined {
  if (LACKS_PROBE.test(line))
    return { what: `cannot load the class of Assay's probes. It logged: ${line}`, wayOut: WITHOUT_PROBES };
  const told = refusals.filter((refusal) => tellsOf(line, refusal));
  const refusal =
    told.findLast(({ what }) => line.includes(what)) ??
    told.findLast((each) => !each.isRoutine || each.what.startsWith('/'));
  if (!refusal) return undefined;
  const { what, wayOut } = limitOf(refusal);
  return { what: `${what}. It logged: ${line}`, wayOut };
}

function tellsOf(line: string, { what, error }: UnsupportedCall): boolean {
  if (what.startsWith('/')) return line.replace(/\/proc\/\d+/g, '/proc/PID').includes(what);
  const words = WORDS[error];
  if (words) return words.test(line) || new RegExp(`\\b${error}\\b`, 'i').test(line);
  // Other errors have many causes, so the line must name the call too.
  return /not permitted|invalid argument|\bE(PERM|INVAL)\b/i.test(line) && line.includes(what);
}

function limitOf({ what, error }: UnsupportedCall): SimulatorLimitation {
  if (error === 'EROFS') {
    return {
      what: 'wants to change a file of the host machine, which is read-only in the simulator',
      wayOut: 'Make the program write to its working folder, /assay/data.',
    };
  }
  if (!what.startsWith('/'))
    return {
      what: `needs ${what}, which the simulator refuses`,
      wayOut: 'Turn that feature off in the program. Or try --backend process or docker.',
    };
  return {
    what: `needs a file in /proc or /sys that the simulator lacks: ${what}`,
    wayOut: "Supply that file in the `files` of the adapter's command. Or try --backend process or docker.",
  };
}

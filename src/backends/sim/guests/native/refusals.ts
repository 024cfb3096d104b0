import type { Limit } from '../guest.js';

/** What the supervisor refuses and a real machine allows, by the text of its error. */
const REFUSALS: readonly (Limit & { readonly pattern: RegExp })[] = [
  {
    pattern: /read-only file system|\bEROFS\b/i,
    what: 'wants to change a file of the machine, which is read-only in the simulator',
    wayOut: 'Let it write to its working folder, /assay/data.',
  },
  {
    pattern: /address family not supported|protocol family unavailable|\bEAFNOSUPPORT\b/i,
    what: 'needs IPv6, which the simulator lacks',
    wayOut: 'Let it listen on 0.0.0.0, and reach its peers by their names.',
  },
  {
    pattern: /function not implemented|\bENOSYS\b/i,
    what: 'needs a system call that the simulator lacks',
    wayOut: 'Turn off io_uring if it uses that. Or try --backend process or docker.',
  },
  {
    pattern: /^(?=.*(no such file|NoSuchFile|\bENOENT\b)).*(?<![\w./])\/(proc|sys)\//i,
    what: 'needs a file in /proc or /sys that the simulator lacks',
    wayOut: "Give it that file in the `files` of the adapter's command. Or try --backend process or docker.",
  },
  {
    // Java's `Files.getFileStore`.
    pattern: /IOException: Mount point not found/,
    what: 'needs /proc/mounts, which the simulator lacks',
    wayOut: "Add to the `files` of the adapter's command: '/proc/mounts': 'disk / ext4 rw 0 0'.",
  },
];

/** The refusal that this line of a log tells of. */
export function refusalIn(line: string): Limit | undefined {
  const refusal = REFUSALS.find(({ pattern }) => pattern.test(line));
  return refusal && { what: `${refusal.what}. It logged: ${line}`, wayOut: refusal.wayOut };
}

import { Random } from '../../../src/core/kernel/random.js';

const FILES = ['a', 'b', 'sub/c'] as const;

const CHANGES = [
  'write',
  'write',
  'append',
  'append',
  'append',
  'truncate',
  'truncate',
  'allocate',
  'punch',
  'zero',
] as const;
const NAMINGS = ['create', 'rename', 'rename', 'exchange', 'remove'] as const;
const SYNCS = ['fsync', 'fdatasync', 'dsync', 'sync-folder'] as const;
/** What the kernel does by itself from time to time. The real disk is made to do it, and the model is not told. */
const CHORES = ['write-back', 'write-back', 'write-back', 'commit', 'commit'] as const;
const KINDS = [...CHANGES, ...NAMINGS, ...SYNCS, ...CHORES];

/** A call uses the fields that it needs. One that opens a file creates it. */
export interface FileCall {
  readonly kind: (typeof KINDS)[number] | 'fill' | 'mkdir';
  readonly path: string;
  readonly to: string;
  readonly offset: number;
  readonly length: number;
  /** It names the call, and is the byte that the call writes. */
  readonly letter: string;
}

/** Calls on three files in two folders. Some files begin with synced content. */
export function sequenceOf(seed: number): FileCall[] {
  const random = new Random(seed);
  const draw = (kind: FileCall['kind'], path: string = random.pick([...FILES, 'a', 'a'])) => ({
    kind,
    path,
    to: random.pick(FILES.filter((each) => each !== path)),
    offset: random.pick([0, 0, 16, 1000, 4096, 5000, 8192]),
    length: random.pick([16, 700, 4096, 6000]),
  });
  const first = FILES.flatMap((path) =>
    random.chance(0.7)
      ? [{ ...draw('append', path), length: random.pick([100, 4096, 10_000]) }, draw('fsync', path)]
      : [],
  );
  return lettered([...first, ...Array.from({ length: random.int(2, 12) }, () => draw(random.pick(KINDS)))]);
}

/** From "append a 0 16, rename a b": a kind, a path, and a second path or an offset and a length. */
export function callsOf(text: string): FileCall[] {
  return lettered(
    text.split(', ').map((call) => {
      const [kind, path = 'a', to = '0', length = '0'] = call.split(' ');
      return { kind: kind as FileCall['kind'], path, to, offset: Number(to) || 0, length: Number(length) };
    }),
  );
}

/** Each tries one thing on a full disk, where `a` has a written block, a reserved block and a hole. */
const ON_FULL_DISK: readonly FileCall[][] = [
  ...[
    'create b',
    'append b 0 1',
    'mkdir b',
    'rename a b',
    'truncate a 50000',
    'allocate a 0 8192',
    'allocate a 0 9000',
  ],
  ...['write a 0 4096', 'write a 4096 1', 'write a 8192 1', 'append a 0 1', 'punch a 0 4096'],
].map((call) =>
  callsOf(`append a 0 16, allocate a 0 8192, truncate a 12288, fsync a, fill, ${call}, sync-folder, fsync a`),
);

/** What seeded sequences seldom or never do. */
export const FIXED_SEQUENCES: readonly FileCall[][] = [
  ...ON_FULL_DISK,
  ...[
    // LevelDB trims a file, and renames it.
    'truncate b 65536, write b 0 16, fsync b, truncate b 16, rename b a, sync-folder',
    // etcd renames a snapshot, and goes on in its preallocated log.
    'append b 0 9, fsync b, allocate a 0 8192, write a 0 9, fsync a, rename b sub/c, write a 9 9, fdatasync a',
    // The overwrite may come before the clock's next tick.
    'create b, append a 0 100, fsync a, rename b sub/c, write a 0 1, fsync a',
    // The zeros of a truncation are written back before the journal.
    'append a 0 100, fsync a, truncate a 16, write-back a 0 16',
  ].map(callsOf),
];

function lettered(calls: readonly Omit<FileCall, 'letter'>[]): FileCall[] {
  return calls.map((call, at) => ({ ...call, letter: String.fromCharCode(65 + at) }));
}

export function lineOf({ kind, path, to, offset, length, letter }: FileCall): string {
  return [kind, path, to, offset, length, letter].join(' ');
}

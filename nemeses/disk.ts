import {
  chooseTargets,
  DISK_ERRORS,
  defineNemesis,
  durationMs,
  inTurn,
  targetOption,
  wholeNumber,
  z,
} from 'assay/plugin';

const KINDS = ['full', 'slow', 'unreadable', 'bit-flip'] as const;

/** Faults that a process survives. `any` leaves them out. */
const SURVIVABLE = ['write-error', 'sync-error', 'slow-apply'] as const;

const FAULT_OF = {
  full: 'disk-full',
  slow: 'disk-slow',
  unreadable: 'disk-unreadable',
  'bit-flip': 'bit-flip',
  'write-error': 'disk-error',
  'sync-error': 'disk-error',
  'slow-apply': 'slow-apply',
} as const;

export default defineNemesis({
  name: 'disk',
  description:
    'Injects disk faults: a disk is full, slow or unreadable, returns a flipped bit, or fails one write or sync.',
  options: z.object({
    target: targetOption('any'),
    kind: z
      .enum(['any', ...KINDS, ...SURVIVABLE])
      .default('any')
      .meta({ undrawn: SURVIVABLE })
      .describe(
        'which disk fault to inject; any: full, slow, unreadable and bit-flip in turn; slow-apply: slow down only the state machine',
      ),
    delay: durationMs(200)
      .refine((delay) => delay >= 20, 'must be 20ms or more, because a healthy disk may take almost as long')
      .describe('time added to each sync (kind=slow) or to each call of the state machine (kind=slow-apply)'),
    nth: wholeNumber(1, { min: 1 })
      .meta({ drawn: false })
      .describe('which write or sync fails, counted from the start of the fault; 1 is the first'),
    error: z
      .enum(DISK_ERRORS)
      .default('EIO')
      .meta({ drawn: false })
      .describe('the error that the failing write or sync returns'),
    pages: z
      .enum(['kept', 'dropped'])
      .default('kept')
      .meta({ drawn: false })
      .describe(
        'after a sync fails, whether a later sync still writes the unsynced bytes; ext4 and XFS drop those bytes',
      ),
  }),
  needs: ({ kind }) => (kind === 'any' ? KINDS : [kind]).map((each) => FAULT_OF[each]),
  ignores({ kind }) {
    const unless = (...kinds: string[]) => !kinds.includes(kind) && `kind is ${kind}`;
    const failsNoCall = unless('write-error', 'sync-error');
    return {
      delay: unless('any', 'slow', 'slow-apply'),
      nth: failsNoCall,
      error: failsNoCall,
      pages: unless('sync-error'),
    };
  },
  disturbsLeader: false,
  next(context) {
    const { options } = context;
    const nodes = chooseTargets(context, options.target);
    if (!nodes) return undefined;
    const kind = FAULT_OF[options.kind === 'any' ? inTurn(context, KINDS) : options.kind];
    if (kind === 'disk-slow' || kind === 'slow-apply') return { faults: [{ kind, nodes, byMs: options.delay }] };
    if (kind !== 'disk-error') return { faults: [{ kind, nodes }] };
    const { nth, error, pages } = options;
    const call = options.kind === 'write-error' ? 'write' : 'sync';
    return {
      faults: [{ kind, nodes, call, nth, error, ...(call === 'sync' && pages === 'dropped' && { dropsPages: true }) }],
    };
  },
});

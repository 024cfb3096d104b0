import { chooseTargets, defineNemesis, durationMs, type Fault, inTurn, targetOption, z } from 'assay/plugin';

const KINDS = ['full', 'slow', 'unreadable', 'bit-flip'] as const;

const FAULT_OF = {
  full: 'disk-full',
  slow: 'disk-slow',
  unreadable: 'disk-unreadable',
  'bit-flip': 'bit-flip',
} as const;

export default defineNemesis({
  name: 'disk',
  description: 'Disturbs disks: they are full or slow, cannot be read at a restart, or return a flipped bit.',
  options: z.object({
    target: targetOption('any'),
    kind: z
      .enum(['any', ...KINDS])
      .default('any')
      .describe('which fault; any: all in turn'),
    delay: durationMs(200)
      .refine((delay) => delay >= 20, 'must be 20ms or more, because a healthy disk may take almost as long')
      .describe('how much longer a sync takes on a slow disk'),
  }),
  needs: ({ kind }) => (kind === 'any' ? KINDS : [kind]).map((each) => FAULT_OF[each]),
  ignores: ({ kind }) => ({ delay: kind !== 'any' && kind !== 'slow' && `kind is ${kind}` }),
  disturbsLeader: false,
  next(context) {
    const { options } = context;
    const nodes = chooseTargets(context, options.target);
    if (!nodes) return undefined;
    const kind = FAULT_OF[options.kind === 'any' ? inTurn(context, KINDS) : options.kind];
    const fault: Fault = kind === 'disk-slow' ? { kind, nodes, byMs: options.delay } : { kind, nodes };
    return { faults: [fault] };
  },
});

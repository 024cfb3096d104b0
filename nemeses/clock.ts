import {
  chooseTargets,
  defineNemesis,
  durationMs,
  type FaultKind,
  inTurn,
  numberOption,
  targetOption,
  z,
} from 'assay/plugin';

export default defineNemesis({
  name: 'clock',
  description: "Disturbs nodes' clocks: the wall clock jumps, or the monotonic clock runs faster or slower.",
  options: z.object({
    target: targetOption('any'),
    kind: z
      .enum(['any', 'jump', 'rate'])
      .default('any')
      .describe(
        'jump: the wall clock jumps; rate: the monotonic clock runs faster or slower; any: alternate between jump and rate',
      ),
    jump: durationMs(60_000).describe('maximum time by which the wall clock jumps forward or back'),
    rate: numberOption(0, { min: 0 }).describe(
      'speed of the monotonic clock; 2 is twice as fast, 0 chooses a random speed from 0.5 to 2',
    ),
  }),
  needs: ({ kind }): FaultKind[] =>
    kind === 'jump' ? ['clock-jump'] : kind === 'rate' ? ['clock-rate'] : ['clock-jump', 'clock-rate'],
  ignores: ({ kind }) => ({ jump: kind === 'rate' && 'kind is rate', rate: kind === 'jump' && 'kind is jump' }),
  disturbsLeader: false,
  next(context) {
    const { options, random } = context;
    const nodes = chooseTargets(context, options.target);
    if (!nodes) return undefined;
    const kind = options.kind === 'any' ? inTurn(context, ['jump', 'rate'] as const) : options.kind;
    if (kind === 'jump') {
      const byMs = random.int(Math.ceil(options.jump / 10), options.jump) * (random.chance(0.5) ? 1 : -1);
      return { faults: [{ kind: 'clock-jump', nodes, byMs }] };
    }
    // A rate from 0.5 to 2, equally often slow and fast. It stays far enough from 1 that a probe can measure the drift.
    const drawn = 2 ** (random.chance(0.5) ? 0.3 + 0.7 * random.float() : -0.3 - 0.7 * random.float());
    const rate = options.rate > 0 ? options.rate : Math.round(drawn * 100) / 100;
    return { faults: [{ kind: 'clock-rate', nodes, rate }] };
  },
});

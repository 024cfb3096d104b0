import {
  chooseTargets,
  defineNemesis,
  POWER_DAMAGES,
  type PowerDamage,
  type Random,
  targetOption,
  z,
} from 'assay/plugin';

const DAMAGES = ['none', 'any', 'all', ...POWER_DAMAGES] as const;

export default defineNemesis({
  name: 'power',
  description:
    'Simulates power failures: kills nodes and drops the writes that they had not synced; the last one may be torn.',
  options: z.object({
    target: targetOption('any'),
    damage: z
      .enum(DAMAGES)
      .default('none')
      .meta({ drawn: false })
      .describe('what else happens, in the simulator; any: another choice in each round'),
  }),
  needs: () => ['power'],
  damagesFiles: ({ damage }) => damage !== 'none',
  disturbsLeader: true,
  next(context) {
    const nodes = chooseTargets(context, context.options.target);
    if (!nodes) return undefined;
    const damage = drawDamage(context.options.damage, context.random.fork(`damage ${context.round}`));
    return { faults: [{ kind: 'power', nodes, ...(damage.length > 0 && { damage }) }] };
  },
});

function drawDamage(choice: (typeof DAMAGES)[number], random: Random): PowerDamage[] {
  return POWER_DAMAGES.filter(
    (each) => choice === 'all' || choice === each || (choice === 'any' && random.chance(0.6)),
  );
}

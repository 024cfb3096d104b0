import {
  chooseTargets,
  defineNemesis,
  POWER_DAMAGES,
  type PowerDamage,
  type Random,
  targetOption,
  USUAL_DAMAGES,
  z,
} from 'assay/plugin';

const DAMAGES = ['none', 'usual', 'all-usual', 'any', 'all', 'unsynced', 'posix-unsynced', ...POWER_DAMAGES] as const;

/** Every kind of damage that POSIX allows. `recent-names` is left out because `names` includes it. */
const POSIX_DAMAGES = POWER_DAMAGES.filter((each) => each !== 'recent-names');

const KIND = `(${POWER_DAMAGES.join('|')})`;

export default defineNemesis({
  name: 'power',
  description:
    'Simulates power failures: kills nodes and drops the writes that they had not synced; the last write may be torn.',
  options: z.object({
    target: targetOption('any'),
    damage: z
      .enum(DAMAGES)
      .default('none')
      .meta({ drawn: false })
      .describe(
        'how a power failure also damages the disk (simulator only); the values "usual" and "any" choose the damage at random for each power failure',
      ),
    without: z
      .string()
      .regex(new RegExp(`^${KIND}(\\+${KIND})*$`), 'must be kinds of damage, such as sectors+backlog')
      .optional()
      .meta({ drawn: false })
      .describe('kinds of disk damage to exclude, such as sectors+backlog'),
  }),
  needs: () => ['power'],
  damagesFiles: ({ damage }) => damage !== 'none',
  disturbsLeader: true,
  next(context) {
    const nodes = chooseTargets(context, context.options.target);
    if (!nodes) return undefined;
    const spared = context.options.without?.split('+') ?? [];
    const drawn = drawDamage(context.options.damage, context.random.fork(`damage ${context.round}`));
    const damage = drawn.filter((each) => !spared.includes(each));
    return { faults: [{ kind: 'power', nodes, ...(damage.length > 0 && { damage }) }] };
  },
});

function drawDamage(choice: (typeof DAMAGES)[number], random: Random): readonly PowerDamage[] {
  switch (choice) {
    case 'none':
      return [];
    case 'all':
      return POSIX_DAMAGES;
    case 'all-usual':
      return USUAL_DAMAGES;
    case 'unsynced':
      return ['unsynced', 'recent-names'];
    case 'posix-unsynced':
      return ['unsynced', 'names'];
    case 'any':
    case 'usual':
      return (choice === 'any' ? POSIX_DAMAGES : USUAL_DAMAGES).filter(() => random.chance(0.6));
    default:
      return [choice];
  }
}

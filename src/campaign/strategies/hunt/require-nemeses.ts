import { AssayError } from '../../../core/kernel/errors.js';
import { Random } from '../../../core/kernel/random.js';
import type { ChosenNemesis } from '../../../results/store/strategy-states.js';
import { findPlugin } from '../../../run/catalogue/catalogue.js';
import { planRun } from '../../../run/plan/plan-run.js';
import { pluginArgument } from '../../../run/record/replay-command.js';
import { chosenSchedules } from '../../drawing/any-nemesis.js';
import type { RunDrawer } from '../../drawing/draw-run.js';

/** How many sets of further options are tried. `--without` may rule out the defaults of a nemesis, but not all its faults. */
const OPTION_SETS = 40;

/** @throws AssayError unless the hunt can inject each entry of `--nemesis` */
export async function requireNemeses(drawer: RunDrawer): Promise<void> {
  const { nemeses, without = [], withTraitors } = drawer.target.givenOptions;
  if (!nemeses) return;
  if (withTraitors && !nemeses.some(({ name }) => name === 'byzantine'))
    throw new AssayError('bad-argument', '--with-traitors needs the nemesis byzantine', 'Add byzantine to --nemesis.');
  for (const { name, options } of nemeses) {
    const plugin = findPlugin('nemesis', name, drawer.target.catalogue.nemeses);
    if (without.includes(name))
      throw new AssayError(
        'bad-argument',
        `--nemesis ${name} contradicts --without ${name}`,
        `Remove ${name} from one of the two flags.`,
      );
    if ('episode' in options && !('episode' in plugin.options.shape))
      throw new AssayError(
        'bad-option',
        `a hunt chooses the episodes of nemesis ${name} itself`,
        'Remove the option "episode", or use `assay run`.',
      );
  }
  for (const entry of nemeses) await requirePossible(entry, drawer);
}

async function requirePossible(entry: ChosenNemesis, drawer: RunDrawer): Promise<void> {
  const { target } = drawer;
  const { catalogue, givenOptions, system } = target;
  const possible = await drawer.possible();
  const asInRun = ({ name, options }: ChosenNemesis) => ({
    name,
    options: { ...(givenOptions.episodes && { episode: '1' }), ...options },
  });
  for (let seed = 0; seed < OPTION_SETS; seed++) {
    for (const each of new Set(chosenSchedules([entry], catalogue, new Random(seed)).flat()))
      if (await possible.ask({ ...asInRun(each), ifPossible: true })) return;
  }
  const plan = (ifPossible: boolean) =>
    planRun({ ...target.plain(0), nemeses: [{ ...asInRun(entry), ifPossible }] }, catalogue);
  // This throws what `assay run` would: a wrong option, or a fault that the backend lacks.
  const kinds = (await plan(false)).nemeses.flatMap((each) => each.kinds);
  const text = pluginArgument(entry.name, entry.options);
  const excluded = kinds.find((kind) => givenOptions.without?.includes(kind));
  if (excluded)
    throw new AssayError(
      'bad-argument',
      `--nemesis ${text} contradicts --without ${excluded}`,
      'Change one of the two flags.',
    );
  const reason = (await plan(true)).leftOut[0]?.reason ?? 'the system is not expected to tolerate these faults';
  throw new AssayError(
    'unsupported',
    `a hunt of ${system.name} does not inject ${text}: ${reason}`,
    kinds.includes('byzantine')
      ? 'Add --with-traitors 1.'
      : `To inject these faults anyway, use \`assay run\` with --nemesis ${text}.`,
  );
}

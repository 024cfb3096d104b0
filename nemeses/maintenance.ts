import { AssayError, chooseTargets, defineNemesis, inTurn, targetOption, z } from 'assay/plugin';

export default defineNemesis({
  name: 'maintenance',
  description:
    "Asks nodes to run the adapter's maintenance actions, such as taking a snapshot or compacting their data.",
  options: z.object({
    action: z
      .string()
      .default('any')
      .describe(
        "one of the adapter's maintenanceActions; any: one for each injection, in turn; all: each of them every time",
      ),
    target: targetOption('one'),
  }),
  needs: () => ['maintenance'],
  requireFit({ action }, { maintenance }) {
    const known = ['any', 'all', ...((maintenance.able && maintenance.actions) || [])];
    if (known.includes(action)) return;
    throw new AssayError(
      'bad-option',
      `the adapter names no maintenance action "${action}"`,
      `Use one of: ${known.join(', ')}.`,
    );
  },
  disturbsLeader: false,
  next(context) {
    const { cued, maintenanceActions: all = [] } = context;
    const { action, target } = context.options;
    // The node that gave the cue is asked even while one of its threads is paused.
    const nodes = target === 'one' && cued !== undefined ? [cued] : chooseTargets(context, target);
    const actions = all.includes(action) ? [action] : action === 'all' ? all : [inTurn(context, all)];
    return nodes && { faults: actions.map((each) => ({ kind: 'maintenance', nodes, action: each })) };
  },
});

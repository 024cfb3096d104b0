import { chooseTargets, defineNemesis, durationMs, type Fault, flag, type NodeId, targetOption, z } from 'assay/plugin';

const DEFAULT_GRACE_MS = 10_000;

export default defineNemesis({
  name: 'kill',
  description: 'Kills node processes (SIGKILL) and restarts them: they lose their memory and keep every written byte.',
  options: z.object({
    target: targetOption('any'),
    signal: z
      .enum(['kill', 'term'])
      .default('kill')
      .meta({ drawn: false })
      .describe(
        'term: stop each node gracefully, with SIGTERM or its own stop signal, and kill it only after the grace period',
      ),
    grace: durationMs(0)
      .unwrap()
      .optional()
      .meta({ unit: 'ms', drawn: false })
      .describe("with signal=term: how long a node may take to exit; by default the adapter's grace period, or 10s"),
    rolling: flag(false)
      .meta({ drawn: false })
      .describe('whether to restart the nodes one after another; target=any then means all nodes'),
  }),
  needs: () => ['kill'],
  ignores: ({ signal }) => ({ grace: signal !== 'term' && `signal is ${signal}` }),
  disturbsLeader: true,
  next(context) {
    const { target, signal, grace, rolling } = context.options;
    const graceOf = (nodes: NodeId[]): number =>
      grace ?? Math.max(...nodes.map((node) => context.graceMsOf?.(node) ?? DEFAULT_GRACE_MS));
    const kill = (nodes: NodeId[]): Fault => ({
      kind: 'kill',
      nodes,
      ...(signal === 'term' && { graceMs: graceOf(nodes) }),
    });
    const nodes = chooseTargets(context, rolling && target === 'any' ? 'all' : target);
    if (!nodes) return undefined;
    if (!rolling) return { faults: [kill(nodes)] };
    return { faults: context.random.shuffle(nodes).map((node) => kill([node])), oneByOne: true };
  },
});

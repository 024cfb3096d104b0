import { chooseTargets, defineNemesis, targetOption, z } from 'assay/plugin';

export default defineNemesis({
  name: 'pause',
  description: 'Pauses node processes (SIGSTOP) and resumes them: they continue as if no time had passed.',
  options: z.object({
    target: targetOption('any'),
    resume: z
      .enum(['in-order', 'requests-first'])
      .default('in-order')
      .describe(
        'the order in which a resumed node handles its pending input, in the simulator; a real process decides for itself',
      ),
  }),
  needs: () => ['pause'],
  ignores: (_, { traits }) => ({
    resume: !traits.virtualTime && 'Assay cannot control the order in which a real process handles its input',
  }),
  disturbsLeader: true,
  next(context) {
    const nodes = chooseTargets(context, context.options.target);
    const order = context.options.resume === 'requests-first' && { requestsFirst: true };
    return nodes && { faults: [{ kind: 'pause', nodes, ...order }] };
  },
});

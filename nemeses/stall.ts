import { chooseTargets, defineNemesis, targetOption, z } from 'assay/plugin';

export default defineNemesis({
  name: 'stall',
  description: 'Pauses one thread of a Linux program in the simulator, while its other threads keep running.',
  options: z.object({ target: targetOption('any') }),
  needs: () => ['pause'],
  needsThreads: true,
  disturbsLeader: false,
  next(context) {
    const nodes = chooseTargets(context, context.options.target);
    return nodes && { faults: [{ kind: 'pause', nodes, oneThread: true }] };
  },
});

import { chooseTargets, defineNemesis, targetOption, z } from 'assay/plugin';

export default defineNemesis({
  name: 'stall',
  description: 'Holds back one thread of a Linux program in the simulator, while its other threads go on.',
  options: z.object({ target: targetOption('any') }),
  needs: () => ['pause'],
  needsThreads: true,
  disturbsLeader: false,
  next(context) {
    const nodes = chooseTargets(context, context.options.target);
    return nodes && { faults: [{ kind: 'pause', nodes, oneThread: true }] };
  },
});

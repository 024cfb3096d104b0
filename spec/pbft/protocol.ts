import { type Protocol, present } from '../protocol.js';
import { DEFECTS, type Defect, PBFT_FEATURES } from './defects.js';
import { pbft } from './pbft.js';

export default {
  features: PBFT_FEATURES,
  defects: DEFECTS,
  leastNodes: 4,
  defaults: { nodes: 4, views: 1, log: 1, traitors: [0] },
  others: ['sequences', 'interval', 'window', 'restarts', 'features'],
  specification(
    { nodes, views = 1, log, traitors = [0], features = [], sequences, interval, window, restarts },
    defect,
  ) {
    const chosen = Object.fromEntries(features.map((feature) => [feature, true]));
    const asked = { replicas: nodes, views, requests: log, traitors, ...chosen };
    return pbft({ ...asked, ...present({ sequences, interval, window, restarts }) }, defect as Defect | undefined);
  },
} satisfies Protocol;

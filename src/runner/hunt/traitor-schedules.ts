import { BEHAVIOURS } from '../../ports/traitors.js';
import type { DirectedNemesis } from './directed-schedules.js';

/** The first leader lies from the start. It is soon deposed, so a long run would show no more. */
const FIRST_LEADER_LIES: readonly DirectedNemesis[] = [
  { name: 'byzantine', options: { nodes: 'n1' }, lastsMs: [100, 300], pausesMs: [1, 20], rounds: 3 },
];

/** Schedules for systems that tolerate traitors, each as often as it is drawn. */
export const TRAITOR_SCHEDULES: readonly (readonly DirectedNemesis[])[] = [
  FIRST_LEADER_LIES,
  FIRST_LEADER_LIES,
  FIRST_LEADER_LIES,
  // Traitors go through all their behaviours in one run.
  [{ name: 'byzantine', options: {}, lastsMs: [100, 400], pausesMs: [1, 20], rounds: BEHAVIOURS.length }],
  // Traitors take part in elections, where certificates count.
  [
    {
      name: 'byzantine',
      options: { behaviour: 'bad-new-view+usurp+replay-old-view+twin' },
      lastsMs: [500, 3000],
      pausesMs: [1, 50],
    },
    {
      name: 'partition',
      options: { shape: 'isolate-leader' },
      lastsMs: [1000, 3000],
      pausesMs: [200, 1000],
      rounds: 3,
    },
  ],
  // Traitors are asked by a node that has fallen behind.
  [
    {
      name: 'byzantine',
      options: { behaviour: 'lying-checkpoint+wrong-digest+tamper-request' },
      lastsMs: [500, 3000],
      pausesMs: [1, 50],
    },
    {
      name: 'partition',
      options: { shape: 'isolate-one' },
      lastsMs: [700, 2000],
      pausesMs: [700, 1500],
      rounds: 3,
      outrunsLog: true,
    },
  ],
  // Traitors stay, so that the cluster needs every honest node, also one that has missed something.
  [
    { name: 'byzantine', options: { stay: 'true' }, lastsMs: [1000, 5000], pausesMs: [1, 500] },
    { name: 'partition', options: {}, lastsMs: [500, 4000], pausesMs: [50, 1000] },
  ],
  [
    {
      name: 'byzantine',
      options: { stay: 'true', behaviour: 'silent+selectively-silent' },
      lastsMs: [1000, 5000],
      pausesMs: [50, 5000],
    },
    {
      name: 'packet',
      options: { kind: 'loss' },
      lastsMs: [1000, 5000],
      pausesMs: [50, 500],
      shares: { probability: [0.3, 1] },
    },
  ],
  // A node falls behind, and just when it is back, a traitor falls silent for good.
  [
    { name: 'byzantine', options: { stay: 'true', behaviour: 'silent' }, lastsMs: [1, 2], pausesMs: [5000, 10_000] },
    {
      name: 'partition',
      options: { shape: 'isolate-one' },
      lastsMs: [1000, 4000],
      pausesMs: [1, 300],
      outrunsLog: true,
      rounds: 1,
    },
  ],
];

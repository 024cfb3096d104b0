import { defineSystem, lineClient, outcomes } from 'assay/plugin';

export default defineSystem({
  name: 'dies',
  node: { program: './dies', command: 'dies', clientPort: 7000 },
  defaultNodes: 1,
  offers: ['read', 'increment'],
  limits: { mostNodes: 1 },
  observation: { leaderless: true },
  client: (context) =>
    lineClient(context, {
      keepsConnections: false,
      request: ({ key, value }) => `${key} ${value ?? 0}`,
      outcome: (line, { f }) => (f === 'read' ? outcomes.ok(Number(line)) : outcomes.ok()),
    }),
});

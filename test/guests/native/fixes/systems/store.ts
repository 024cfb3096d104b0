import { defineSystem, lineClient, outcomes } from 'assay/plugin';

export default defineSystem({
  name: 'store',
  node: { program: './store', command: 'store --count', clientPort: 7000 },
  defaultNodes: 1,
  mostNodes: 1,
  offers: ['read', 'write', 'cas'],
  client: (context) =>
    lineClient(context, {
      request: ({ f, key, value }) => [key, f === 'read' ? [] : value].flat().map(String).join(' '),
      outcome(answer, { f }) {
        if (answer === 'mismatch') return outcomes.casMismatch();
        return f === 'read' ? outcomes.ok(JSON.parse(answer)) : outcomes.ok();
      },
    }),
});

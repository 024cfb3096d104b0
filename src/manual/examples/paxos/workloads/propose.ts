import { defineWorkload, z } from 'assay/plugin';

export default defineWorkload({
  name: 'propose',
  description: 'Proposes values. All clients must learn the same one.',
  options: z.object({}),
  needs: ['propose'],
  create() {
    let value = 0;
    const next = () => ({ f: 'propose', key: 'decree', value: ++value });
    const learned = new Set<unknown>();
    let answers = 0;
    return {
      next,
      finalReads: () => [next()],
      checkers: () => [
        {
          name: 'agreement',
          reads: 'history',
          class: 'safety',
          observe(event) {
            if (event.kind !== 'ok') return;
 learned.add(event.value);
 answers++;
          },
          conclude: () => ({
            checker: 'agreement',
            verdict: learned.size > 1 ? 'invalid' : 'valid',
            summary: `Clients learned ${[...learned].join(' and ') || 'nothing'}.`,
            anomalies: [],
            facts: {},
 properties: [{ name: 'One learned value', statement: 'All clients learn the same value.', evidence: { count: answers, unit: 'answer' } }],
          }),
        },
      ],
    };
  },
});

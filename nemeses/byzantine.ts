import { type Abilities, BEHAVIOURS, defineNemesis, flag, TREASONS, z } from 'assay/plugin';
import { hasTwins, requireCopies, roundOfCopies } from './byzantine/copies.js';
import { behavioursOf, SEPARATOR } from './byzantine/options.js';
import { requireScripted, roundOfScripts } from './byzantine/scripts.js';

export default defineNemesis({
  name: 'byzantine',
  description:
    'Turns nodes into traitors, which lie to other nodes and to clients. By default, the kind of lie changes from one injection to the next.',
  options: z.object({
    behaviour: z
      .string()
      .default('random')
      .refine((text) => behavioursOf(text).every((name) => TREASONS.some((each) => each === name)), {
        message: `must be random, or one or several of these, joined by "${SEPARATOR}": ${TREASONS.join(', ')}`,
      })
      .describe(`what the traitors do: random, or behaviours joined by "${SEPARATOR}": ${TREASONS.join(', ')}`),
    traitors: z.coerce
      .string()
      .regex(/^(f|f\+1|[1-9]\d?)$/, 'must be f, f+1 or a number from 1 to 99')
      .default('f')
      .describe('number of traitors: f (the most that a correct cluster tolerates), f+1 (one too many), or a number'),
    nodes: z
      .string()
      .regex(/^(any|leader|n\d+(\+n\d+)*)$/, `must be any, leader, or node names joined by "${SEPARATOR}"`)
      .default('any')
      .describe(
        `which nodes are traitors: any, leader, or node names joined by "${SEPARATOR}", such as n1${SEPARATOR}n3`,
      ),
    stay: flag(false).describe(
      'whether the nodes stay traitors until the run ends, even when all other faults are undone',
    ),
    last: z
      .enum(BEHAVIOURS)
      .optional()
      .describe(
        'with stay=true: what the traitors do after all other faults have ended; last=silent tests whether the honest nodes can serve clients on their own',
      ),
    start: z
      .enum(['any', 'copy', 'meeting', 'first'])
      .default('any')
      .meta({ drawn: false })
      .describe(
        'how to start a twin (a second copy of a traitor); copy: the traitor and its twin immediately talk to separate groups of nodes; meeting: the twin first talks to all honest nodes while clients wait; first: like meeting, but the first twin starts before the workload',
      ),
    cut: z
      .enum(['any', 'true', 'false'])
      .default('any')
      .meta({ drawn: false })
      .describe(
        'whether to also cut the network between the two groups of honest nodes that a traitor deceives (only for programs in the simulator); cut=any does so half of the time',
      ),
  }),
  needs: ({ cut }, abilities) => (hasCopies(abilities) && cut !== 'false' ? ['byzantine', 'cut'] : ['byzantine']),
  requireFit(options, abilities) {
    const named = options.behaviour === 'random' ? [] : behavioursOf(options.behaviour);
    if (hasCopies(abilities)) requireCopies(named, options.last);
    else requireScripted(named, options);
  },
  beginsAtOnce: ({ start, behaviour }, abilities) =>
    hasCopies(abilities) && hasTwins(behaviour) && (start === 'any' || start === 'first'),
  ignores: ({ stay, behaviour }) => ({
    last: !stay && 'it needs stay=true',
    start: behaviour === 'amnesia' && 'it applies only to twins',
    stay: behaviour === 'amnesia' && 'amnesia takes effect only when the fault ends',
  }),
  disturbsLeader: false,
  lasts: ({ stay }) => stay,
  next: (context) => (context.onlyCopies ? roundOfCopies(context) : roundOfScripts(context)),
});

function hasCopies(abilities: Abilities | undefined): boolean {
  return abilities?.byzantine.able === true && abilities.byzantine.onlyCopies === true;
}

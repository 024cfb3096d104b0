import { defineNemesis, type Fault, flag, z } from 'assay/plugin';

const SEPARATOR = '+';
const CHANGE = /^([A-Za-z][A-Za-z0-9-]*)=(.+)$/;

export default defineNemesis({
  name: 'upgrade',
  description: 'Restarts the nodes one by one with a different version or options, and later rolls them back.',
  options: z.object({
    to: z
      .string()
      .default('')
      .refine((text) => changesOf(text).every((change) => CHANGE.test(change)), {
        message: `must be OPTION=VALUE, or several such pairs joined by "${SEPARATOR}"`,
      })
      .describe(
        `options of the system to change, such as reads=lease${SEPARATOR}snapshot-entries=50; by default, the version changes`,
      ),
    stay: flag(false).describe('whether all nodes are eventually upgraded and stay upgraded until the run ends'),
  }),
  needs: () => ['upgrade'],
  disturbsLeader: false,
  lasts: ({ stay }) => stay,
  upgradesTo: ({ to }) =>
    Object.fromEntries(
      changesOf(to).map((change) => {
        const [, name = '', value = ''] = CHANGE.exec(change) ?? [];
        return [name, value];
      }),
    ),
  next({ nodes, random, available, upgrade = {}, needsOldNode = false, isLast = false, victim }) {
    // It is always the same node, because rounds that overlap could otherwise upgrade all nodes between them.
    const kept = needsOldNode && !isLast ? nodes.at(-1) : undefined;
    const free = (isLast ? nodes : available()).filter((node) => node !== kept);
    // The last round upgrades all nodes. Earlier rounds leave at least one node on its old version, unless the cluster
    // has only one node.
    const count = isLast ? nodes.length : random.int(1, Math.max(1, nodes.length - 1));
    const targets = victim && victim !== kept ? [victim] : random.shuffle(free).slice(0, count);
    if (targets.length === 0) return undefined;
    return { faults: targets.map((node): Fault => ({ kind: 'upgrade', nodes: [node], options: upgrade })) };
  },
});

function changesOf(text: string): string[] {
  return text === '' ? [] : text.split(SEPARATOR);
}

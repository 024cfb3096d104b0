import { z } from 'zod';

const usersPluginSchema = z.object({
  /** Only a certification lists scenarios. A run has just their steps. */
  kind: z.enum(['system', 'workload', 'nemesis', 'scenario']),
  name: z.string(),
  /** Whether Assay has a built-in plugin with this name. */
  replacesBuiltIn: z.boolean().optional(),
});

/** The plugins of a result that are the user's. All others are Assay's own. */
export const usersPluginsSchema = z.array(usersPluginSchema).optional();

export type UsersPlugin = z.infer<typeof usersPluginSchema>;

/** "workload mine, nemesis disk (in place of Assay's own)" */
export function describePlugins(plugins: readonly UsersPlugin[]): string {
  return plugins
    .map(({ kind, name, replacesBuiltIn }) => `${kind} ${name}${replacesBuiltIn ? " (in place of Assay's own)" : ''}`)
    .join(', ');
}

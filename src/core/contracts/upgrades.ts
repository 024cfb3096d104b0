import type { NodeId } from '../kernel/ids.js';
import type { Requests } from '../ports/requests.js';

/** Values of some of a system's options, by name. */
export type OptionValues = Readonly<Record<string, unknown>>;

/**
 * How nodes of a system may differ from each other, for the nemesis `upgrade`: it restarts one node after the other with
 * other options, so that several versions run at the same time.
 */
export interface Upgrades<Options = never> {
  /**
   * Names of the options that may differ between the nodes. A correct cluster must keep its promises meanwhile, and the
   * system's trace checkers must not depend on these options.
   */
  readonly options: readonly string[];
  /**
   * The options of another version, for a cluster with these options: `{ version: '3.5' }`. Undefined if there is none. Users
   * may name other options instead.
   */
  otherVersion(options: Options): Readonly<Record<string, string>> | undefined;
  /**
   * Why no member may be removed in a run with upgrades. The nemesis `upgrade` is then not available together with such
   * faults, and certifications leave it out. Default: members may be removed.
   */
  readonly keepsMembers?: string;
  /**
   * Asks a server in a container which of its options it runs with. The probe compares what it reports, and relies on the
   * server's command line for the rest. Undefined if the server does not answer. Assay's own nodes report all options anyway.
   */
  reported?(requests: Requests, node: NodeId): Promise<OptionValues | undefined>;
}

/** "messageVersion = 1, reads = lease" */
export function describeOptions(values: OptionValues, names: readonly string[] = Object.keys(values)): string {
  return names.map((name) => `${name} = ${values[name]}`).join(', ');
}

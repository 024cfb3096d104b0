import type { NodeId } from '../kernel/ids.js';
import type { Requests } from '../ports/requests.js';

/** Values of some of a system's options, by name. */
export type OptionValues = Readonly<Record<string, unknown>>;

/**
 * How the nodes of a system may differ from each other. The nemesis `upgrade` does a rolling restart with other
 * options, so that several versions run at the same time.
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
   * If set, the reason why no member may be removed in a run with upgrades. The nemesis `upgrade` then cannot be
   * combined with faults that remove members, and certifications leave it out. Default: members may be removed.
   */
  readonly keepsMembers?: string;
  /**
   * Asks a server in a container which option values it runs with. Undefined if the server does not answer. After an
   * upgrade, the probe compares the reported options with the requested ones, and trusts the server's command line for
   * the rest. Assay's own nodes always report all options.
   *
   * @param wanted the values that it should have, in case one value has several names
   */
  reported?(requests: Requests, node: NodeId, wanted?: OptionValues): Promise<OptionValues | undefined>;
}

/** Formats option values: "messageVersion = 1, reads = lease". */
export function describeOptions(values: OptionValues, names: readonly string[] = Object.keys(values)): string {
  return names.map((name) => `${name} = ${values[name]}`).join(', ');
}

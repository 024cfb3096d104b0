import type { Protocol } from '../../core/contracts/protocol.js';
import { AssayError } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { patchOfProtocol } from '../patches/effects.js';
import { loadPatched } from '../patches/load.js';
import { Host, type HostPorts } from './host.js';

/** Hooks that Assay no longer calls. Ignoring one would test a protocol without the bug that the hook plants. */
const REFUSED_HOOKS = ['hasDiskBug', 'surviveFailedWrite', 'readsWallClock'];

/**
 * Creates the host for a protocol. The protocol's patch, if any, is applied to the host too: a bug may be in either.
 *
 * @throws AssayError `plugin` if the protocol has a hook that is gone
 */
export function createHost(protocol: Protocol<unknown>, ports: HostPorts): Host {
  // Inspecting `protocol` throws if a user's `create` returned no object. The host reports that as a crash of the node.
  const hook = tryOrUndefined(() => REFUSED_HOOKS.find((name) => Reflect.get(protocol, name)));
  if (hook) throw new AssayError('plugin', `the node has \`${hook}\`, which Assay no longer supports`, 'Remove it.');
  const patch = tryOrUndefined(() => patchOfProtocol(protocol));
  return new (loadPatched({ Host }, 'src/consensus/node/host.ts', patch).Host)(protocol, ports);
}

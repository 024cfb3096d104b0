import type { Protocol } from '../../core/contracts/protocol.js';
import { patchOfProtocol } from '../patches/effects.js';
import { FORMER_HOOKS_PATCH, hasFormerHooks } from '../patches/former-hooks.js';
import { loadPatched } from '../patches/load.js';
import { Host, type HostPorts } from './host.js';

/**
 * Creates the host for a protocol. The protocol's patch, if any, is applied to the host too: a bug may be in either.
 */
export function createHost(protocol: Protocol<unknown>, ports: HostPorts): Host {
  return new (loadPatched({ Host }, 'src/consensus/node/host.ts', patchFor(protocol)).Host)(protocol, ports);
}

function patchFor(protocol: Protocol<unknown>): string | undefined {
  try {
    return patchOfProtocol(protocol) ?? (hasFormerHooks(protocol) ? FORMER_HOOKS_PATCH : undefined);
  } catch {
    // Inspecting `protocol` throws if a user's `create` returned no object. Use no patch then: the host reports the
    // mistake as a crash of the node.
    return undefined;
  }
}

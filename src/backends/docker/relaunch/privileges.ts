import type Docker from 'dockerode';
import type { EngineTraits } from '../engine/traits.js';

export interface UserIds {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

/** What a container may do. */
export interface Privileges {
  readonly description: string;
  readonly user: string;
  /** Prepended to the command line. */
  readonly prefix: readonly string[];
  readonly hostConfig: Docker.HostConfig;
}

/** The sets of privileges with which the supervisor might work, least privileged first. */
export function privilegesToTry(
  { uid, gid, groups }: UserIds,
  { product }: Pick<EngineTraits, 'product'>,
): Privileges[] {
  // Root needs DAC_OVERRIDE to read other users' files, and SETFCAP to enter a user namespace as itself.
  const usual = uid === 0 ? ['DAC_OVERRIDE', 'SETFCAP'] : [];
  const least = {
    CapDrop: ['ALL'],
    CapAdd: usual,
    GroupAdd: groups.map(String),
    // Turn off the engine's security profiles: they block namespaces, mounts, `pidfd_getfd` and turning off address
    // randomization.
    SecurityOpt: ['no-new-privileges', 'seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
  };
  // Unmask /proc: most kernels allow mounting a new /proc only if nothing in the existing one is masked.
  const unmasked =
    product === 'Podman'
      ? { ...least, SecurityOpt: [...least.SecurityOpt, 'unmask=ALL'] }
      : { ...least, MaskedPaths: [], ReadonlyPaths: [] };
  const asUser = { user: `${uid}:${gid}`, prefix: [] };
  const ids = [`--reuid=${uid}`, `--regid=${gid}`, '--keep-groups'];
  return [
    { description: 'as this user', ...asUser, hostConfig: least },
    { description: 'as this user, with all of /proc', ...asUser, hostConfig: unmasked },
    // Ubuntu 24.04 allows user namespaces only with SYS_ADMIN. The engine grants it only to root, so start as root and
    // let `setpriv` switch to the user.
    {
      description: 'as this user, with all of /proc and the capability SYS_ADMIN',
      user: '0:0',
      prefix: ['setpriv', ...ids, '--inh-caps=+sys_admin', '--ambient-caps=+sys_admin', '--'],
      hostConfig: { ...unmasked, CapAdd: [...usual, 'SYS_ADMIN', 'SETUID', 'SETGID'] },
    },
  ];
}

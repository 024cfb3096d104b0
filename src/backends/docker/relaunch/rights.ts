import type Docker from 'dockerode';

export interface User {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

/** What a container may do. */
export interface Rights {
  readonly description: string;
  readonly user: string;
  /** Words before the command. */
  readonly prefix: readonly string[];
  readonly hostConfig: Docker.HostConfig;
}

/** The rights with which the supervisor may work, the least first. */
export function rightsToTry({ uid, gid, groups }: User): Rights[] {
  // Root reads the files of others, and only with SETFCAP may it enter a user namespace as itself.
  const usual = uid === 0 ? ['DAC_OVERRIDE', 'SETFCAP'] : [];
  const least = {
    CapDrop: ['ALL'],
    CapAdd: usual,
    GroupAdd: groups.map(String),
    // The engine's profiles refuse namespaces, mounts, `pidfd_getfd` and a fixed layout of memory.
    SecurityOpt: ['no-new-privileges', 'seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
  };
  // Most kernels mount a new /proc only where the old one hides nothing.
  const unmasked = { ...least, MaskedPaths: [], ReadonlyPaths: [] };
  const asUser = { user: `${uid}:${gid}`, prefix: [] };
  const ids = [`--reuid=${uid}`, `--regid=${gid}`, '--keep-groups'];
  return [
    { description: 'as this user', ...asUser, hostConfig: least },
    { description: 'as this user, with all of /proc', ...asUser, hostConfig: unmasked },
    // Ubuntu 24.04 gives user namespaces only to those who have this capability. The engine gives it only to root.
    {
      description: 'as this user, with all of /proc and the capability SYS_ADMIN',
      user: '0:0',
      prefix: ['setpriv', ...ids, '--inh-caps=+sys_admin', '--ambient-caps=+sys_admin', '--'],
      hostConfig: { ...unmasked, CapAdd: [...usual, 'SYS_ADMIN', 'SETUID', 'SETGID'] },
    },
  ];
}

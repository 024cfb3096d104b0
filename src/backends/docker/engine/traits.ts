import type { Engine } from './engine.js';

/** The ways in which engines with Docker's API differ. */
export interface EngineTraits {
  readonly product: 'Docker' | 'Podman';
  /** The platform on which containers run without an emulator: `linux/arm64`. */
  readonly platform: string;
  /** Whether the engine runs as an ordinary user, who is root in its containers. */
  readonly isRootless: boolean;
  /** Pausing needs the freezer cgroup. */
  readonly canPause: boolean;
}

interface Version {
  readonly Os: string;
  readonly Arch: string;
  readonly Components?: readonly { readonly Name: string }[];
}

interface Info {
  readonly SecurityOptions?: readonly string[] | null;
  /** Only Podman has this field. Older versions do not list `name=rootless`. */
  readonly Rootless?: boolean;
  readonly CgroupDriver?: string;
  readonly CgroupVersion?: string;
}

/** By engine: its traits do not change while this process runs. */
const known = new Map<string, EngineTraits>();

export async function traitsOfEngine(engine: Engine): Promise<EngineTraits> {
  const traits =
    known.get(engine.name) ??
    (await engine.ask('describe itself', async (docker) =>
      parseEngineTraits(await docker.version(), await docker.info()),
    ));
  known.set(engine.name, traits);
  return traits;
}

export function parseEngineTraits({ Os, Arch, Components = [] }: Version, info: Info): EngineTraits {
  const isRootless = info.Rootless === true || info.SecurityOptions?.includes('name=rootless') === true;
  return {
    product: Components.some(({ Name }) => Name.startsWith('Podman')) ? 'Podman' : 'Docker',
    platform: `${Os}/${Arch}`,
    isRootless,
    canPause: !isRootless || (info.CgroupVersion !== '1' && info.CgroupDriver !== 'none'),
  };
}

import type { CommandContext, NodeId, OptionValues, Requests, ServerImage } from 'assay/plugin';
import { DEBIAN, type Released, Releases, VERSION } from '../shared/releases.js';

/** Maps the version that a member reports to a stable Debian release. Later releases ship other 3.5 versions. */
const IN_DEBIAN: Readonly<Record<string, string>> = { '3.4.23': DEBIAN, '3.5.16': 'trixie' };

export const releases = new Releases({
  program: { folder: 'etcd', package: 'go.etcd.io/etcd/server/v3' },
  path: '/usr/local/bin/etcd',
  needs: (path) => ({ run: [`${path.replace('/usr/local/bin/', '')} --version`] }),
  debian: (names) => ({ packages: ['etcd-server'], run: names.filter((name) => name !== DEBIAN).map(installation) }),
});

/** An image with each of these versions. Assay's own image of etcd has Debian's usual package. */
export function etcdImage(versions: readonly unknown[]): ServerImage {
  const isUsual = ({ image, bin, release = DEBIAN }: Released): boolean =>
    release === DEBIAN && (image ?? bin) === undefined;
  return versions.map(Object).every(isUsual) ? { target: 'etcd' } : releases.image(versions);
}

/** A node's binary in {@link etcdImage}. */
export function programOf(context: CommandContext): string {
  const { release = DEBIAN }: Released = Object(context.options);
  const hasOwnImage = Object(context.firstOptions).image !== undefined;
  return hasOwnImage || release === DEBIAN || VERSION.test(release)
    ? releases.programOf(context, '/usr/bin/etcd')
    : unpacked(release);
}

function unpacked(release: string): string {
  return `/opt/etcd-${release}/usr/bin/etcd`;
}

/** Unpacks another release's etcd package next to the image's own. Both link to the same C library. */
function installation(release: string): string {
  return [
    'list=/etc/apt/sources.list.d/other-release.list',
    'cd "$(mktemp -d)"',
    'mirror=$(sh /assay/debian-mirror)',
    `[ -n "$mirror" ] || { echo 'The base image has no Debian mirror in /etc/apt. Add one, or choose another --release.' >&2; exit 1; }`,
    `echo "deb $mirror ${release} main" >$list`,
    `{ apt-get update -q && apt-get download etcd-server/${release}; } || {`,
    `  echo 'Debian ${release} has no package etcd-server, or its mirror does not answer. Choose another --release.' >&2`,
    '  exit 1',
    '}',
    `dpkg -x etcd-server_*.deb /opt/etcd-${release}`,
    'rm -rf "$PWD" $list /var/lib/apt/lists/*',
    `${unpacked(release)} --version`,
  ].join('\n');
}

/** The release that a member runs, named as the wanted one is. Empty if no Debian release is known for its version. */
export async function readRelease(
  requests: Requests,
  node: NodeId,
  wanted: OptionValues = {},
): Promise<OptionValues | undefined> {
  const reply = await requests.request(node, { method: 'GET', path: '/version', timeoutMs: 2000 });
  if (reply.kind !== 'answered') return undefined;
  const [, version = ''] = /"etcdserver":"([^"]+)/.exec(JSON.stringify(reply.body)) ?? [];
  const release = VERSION.test(String(wanted.release)) ? version : IN_DEBIAN[version];
  return release === undefined ? {} : { release };
}

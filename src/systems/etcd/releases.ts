import type { NodeId, OptionValues, Requests, ServerImage } from 'assay/plugin';

/** The Debian release of Assay's own images, which already include that release's etcd. */
export const OWN_RELEASE = 'bookworm';
/** Maps the version that a member reports to a stable Debian release. Later releases ship other 3.5 versions. */
const RELEASES: Readonly<Record<string, string>> = { '3.4.23': OWN_RELEASE, '3.5.16': 'trixie' };

/** The path of a release's etcd binary in an image built by {@link etcdImage}. */
export function programOf(release: string): string {
  return release === OWN_RELEASE ? 'etcd' : `/opt/etcd-${release}/usr/bin/etcd`;
}

/** An image with the etcd of each of these Debian releases. */
export function etcdImage(releases: readonly string[]): ServerImage {
  const others = [...new Set(releases)].filter((release) => release !== OWN_RELEASE);
  return others.length === 0 ? { target: 'etcd' } : { packages: ['etcd-server'], run: others.map(installation) };
}

/** Unpacks another release's etcd package next to the image's own. Both link to the same C library. */
function installation(release: string): string {
  return [
    'list=/etc/apt/sources.list.d/other-release.list',
    'cd "$(mktemp -d)"',
    `echo 'deb http://deb.debian.org/debian ${release} main' >$list`,
    `{ apt-get update -q && apt-get download etcd-server/${release}; } || {`,
    `  echo 'Debian ${release} has no package etcd-server, or its mirror does not answer. Choose another --release.' >&2`,
    '  exit 1',
    '}',
    `dpkg -x etcd-server_*.deb /opt/etcd-${release}`,
    'rm -rf "$PWD" $list /var/lib/apt/lists/*',
    `${programOf(release)} --version`,
  ].join('\n');
}

/** The release that a member runs, by the version that it reports. Empty if no release is known for the version. */
export async function readRelease(requests: Requests, node: NodeId): Promise<OptionValues | undefined> {
  const reply = await requests.request(node, { method: 'GET', path: '/version', timeoutMs: 2000 });
  if (reply.kind !== 'answered') return undefined;
  const [, version = ''] = /"etcdserver":"([\d.]+)/.exec(JSON.stringify(reply.body)) ?? [];
  const release = RELEASES[version];
  return release === undefined ? {} : { release };
}

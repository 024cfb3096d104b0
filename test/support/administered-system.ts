import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The arguments of a run in which only the client program can find the leader, and move it. */
export const TRANSFERS =
  'administered --nodes 3 --nemesis transfer:interval=300ms,duration=500ms --time-limit 3 --rate 20'.split(' ');

const NODES = {
  sim: "program: './administered.cjs', command: ({ id }) => ['server', id]",
  docker:
    "image: { copy: { '/server.cjs': new URL('../administered.cjs', import.meta.url) } }, command: ({ id }) => ['node', '/server.cjs', id], peerPorts: [8080]",
} as const;

/** Writes the system `administered`, with the field `client` that `assay new client` has printed and all its answers. */
export function writeAdministered(folder: string, field: string, backend: keyof typeof NODES = 'sim'): void {
  copyFileSync('test/guests/javascript/administered-server.cjs', join(folder, 'administered.cjs'));
  const adapter = `export default {
  name: 'administered',
  offers: ['read', 'write'],
  node: { ${NODES[backend]}, clientPort: 8080 },
${field.replace('// answers', 'answers')}
};`;
  writeFileSync(join(folder, 'systems/administered.mts'), adapter);
}

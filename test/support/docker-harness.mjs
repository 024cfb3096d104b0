// A harness that does not clean up. It starts one etcd member with the built program and prints "ready". Then it
// waits until it is killed (argument `wait`), or exits in the middle of the run (`exit`).
import { dockerBackend } from '../../dist/src/backends/docker/backend.js';
import { Random } from '../../dist/src/core/kernel/random.js';
import etcd from '../../dist/src/systems/etcd.js';

const [what] = process.argv.slice(2);
await dockerBackend.start({
  system: etcd,
  systemOptions: etcd.options.parse({}),
  nodes: ['n1'],
  kinds: [],
  random: new Random(1),
  onNote: () => {},
  onProgress: () => {},
  signal: new AbortController().signal,
});
process.stdout.write('ready\n');
if (what === 'exit') process.exit(3);
setInterval(() => {}, 1000);

import { describe, expect, it } from 'vitest';
import { shortName } from '../../../../src/guests/linux/inspect/stacks/names.js';
import type { Frame } from '../../../../src/guests/linux/inspect/stacks/stack.js';
import { describeStacks, type NodeStack } from '../../../../src/guests/linux/inspect/stacks/text.js';

it.each([
  ['go.etcd.io/etcd/server/v3/storage/wal.(*WAL).sync', 'wal.(*WAL).sync'],
  ['go.etcd.io/raft/v3.(*node).run', 'raft/v3.(*node).run'],
  ['main.apply[...].func1', 'main.apply[...].func1'],
  ['org.apache.zookeeper.server.quorum.Leader$LearnerCnxAcceptor.run', 'LearnerCnxAcceptor.run'],
  ['org.apache.zookeeper.server.quorum.Leader$1.run', 'Leader$1.run'],
  [
    'std::condition_variable::wait<Pool::work()::{lambda()#1}>(std::unique_lock<std::mutex>&)',
    'std::condition_variable::wait<…>',
  ],
  ['std::function<void (int)>::operator()(int) const', 'std::function<…>::operator()'],
  ['(anonymous namespace)::operator<', '(anonymous namespace)::operator<'],
  ['<toydb::Log as core::fmt::Debug>::fmt', '<toydb::Log as core::fmt::Debug>::fmt'],
  ['<module>', '<module>'],
])('the short name of %s is %s', (name, short) => {
  expect(shortName(name)).toBe(short);
});

describe('the stacks of a cluster', () => {
  const own = (name: string): Frame => ({ name, file: '/src/raft/node.go', line: 7, owner: 'program' });
  const runtime = (name: string): Frame => ({ name, owner: 'runtime' });
  const waiting = (node: string, ...frames: Frame[]): NodeStack => ({
    node,
    kind: 'goroutine',
    id: 9,
    does: 'waits',
    urgency: 'idle',
    frames: [runtime('runtime.gopark'), ...frames, runtime('runtime.goexit')],
  });
  const loops = ['n1', 'n2'].flatMap((node) => [
    ...Array.from({ length: 30 }, (_, at) => waiting(node, runtime('runtime.selectgo'), own(`loop${at}`))),
    waiting(node, { name: 'grpc.serve', owner: 'library' }),
  ]);
  const stacks: NodeStack[] = [
    ...loops,
    waiting('n2', runtime('time.Sleep'), own('lead')),
    waiting('n1', runtime('sync.(*Mutex).Lock'), own('put'), own('serve')),
    { ...waiting('n2', runtime('runtime.gopanic'), own('apply')), does: 'exits with 2', urgency: 'current' },
  ];

  it('begin with the current one and the blocked ones, and then say in which waits the nodes differ', () => {
    const lines = describeStacks(stacks, false).map((line) => line.replace(/ +/g, ' ').trim());
    expect(lines.slice(0, 12)).toEqual([
      ...['n2: goroutine 9 exits with 2', 'runtime.gopanic', 'apply raft/node.go:7', ''],
      ...['n1: goroutine 9 waits', 'sync.(*Mutex).Lock', 'put raft/node.go:7', 'serve raft/node.go:7', ''],
      ...['Waiting:', 'n2 lead raft/node.go:7 in time.Sleep', 'each loop0 raft/node.go:7 in select'],
    ]);
    expect(lines.at(-1)).toMatch(/^Left out: 2 stacks .* --all-stacks/);
  });

  it('lose no frame if all are wanted', () => {
    const text = describeStacks(stacks, true).join('\n');
    for (const { name } of stacks.flatMap(({ frames }) => frames)) expect(text).toContain(name);
    expect(text).toContain('/src/raft/node.go:7');
  });
});

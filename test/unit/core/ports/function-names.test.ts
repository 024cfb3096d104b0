import { expect, it } from 'vitest';
import { functionsNamed, withoutParameters, wordsOf } from '../../../../src/core/ports/function-names.js';

const STRING = 'std::__cxx11::basic_string<char, std::char_traits<char>, std::allocator<char> >';
const NAMES = {
  leader: 'go.etcd.io/raft/v3.(*raft).becomeLeader',
  generic: 'example.org/kv.(*Table[go.shape.*example.org/kv.Row]).Insert',
  dotted: 'gopkg.in/yaml%2ev3.Marshal',
  number: 'kv::Store::put(int)',
  pair: 'kv::Store::put(std::string const&, int)',
  list: 'kv::Store::put(std::vector<int, std::allocator<int> > const&)',
  get: 'kv::Store::get()',
  constant: 'kv::Store::get() const',
  label: 'kv::Store::label[abi:cxx11]',
  less: 'kv::Store::operator<',
  call: 'kv::Store::operator()',
  destructor: 'kv::Store::~Store',
  constructor: 'kv::Store::Store',
  numbers: 'kv::Table<int, long>::insert',
  texts: `kv::Table<${STRING}, int>::insert`,
  twice: 'kv::twice<kv::Row>',
  hidden: '(anonymous namespace)::Reader::run',
  inherent: '<db::raft::Node<db::raft::Leader>>::step',
  legacy: 'db::raft::Log<T>::append',
  elsewhere: 'db::sql::<impl db::raft::Log>::scan',
  disk: '<db::Disk as db::Engine>::sync',
  memory: '<&mut db::Memory as db::Engine>::sync',
  turbofish: 'db::encode::<alloc::vec::Vec<u8>>',
  closure: 'db::serve::{closure#0}',
  first: 'init(log.c:12)',
  second: 'init(net.c:7)',
  nameless: 'server+0x1a20',
} as const;

it.each<[string, ...(keyof typeof NAMES)[]]>([
  ['becomeLeader', 'leader'],
  ['raft.becomeLeader', 'leader'],
  ['(*raft).becomeLeader', 'leader'],
  ['raft.(*raft).becomeLeader', 'leader'],
  ['(*raft.raft).becomeLeader', 'leader'],
  ['v3.(*raft).becomeLeader', 'leader'],
  ['func (r *raft) becomeLeader()', 'leader'],
  ['Leader'],
  ['Table.Insert', 'generic'],
  ['(*Table[...]).Insert', 'generic'],
  ['yaml.v3.Marshal', 'dotted'],
  ['put', 'number', 'pair', 'list'],
  ['kv::Store::put', 'number', 'pair', 'list'],
  ['Store.put', 'number', 'pair', 'list'],
  ['put(int)', 'number'],
  ['void ::kv::Store::put(int)', 'number'],
  ['put(const std::string &, int)', 'pair'],
  ['put(string,int)', 'pair'],
  [`put(${STRING} const&, int)`, 'pair'],
  ['put(vector<int>)', 'list'],
  ['put(long)'],
  ['get()', 'get'],
  ['get() const', 'constant'],
  ['Store::label', 'label'],
  ['operator<', 'less'],
  ['Store::operator()', 'call'],
  ['~Store', 'destructor'],
  ['Store::Store', 'constructor'],
  ['Table::insert', 'numbers', 'texts'],
  ['Table<int,long>::insert', 'numbers'],
  ['Table<std::string, int>::insert', 'texts'],
  ['Table<long, int>::insert'],
  ['twice', 'twice'],
  ['twice<Row>', 'twice'],
  ['Row'],
  ['Reader::run', 'hidden'],
  ['Node::step', 'inherent'],
  ['crate::raft::Node::step', 'inherent'],
  ['Node::<Leader>::step', 'inherent'],
  ['Node>::step', 'inherent'],
  ['Leader::step'],
  ['Log::append', 'legacy'],
  ['Log::scan', 'elsewhere'],
  ['sql::scan', 'elsewhere'],
  ['Disk::sync', 'disk'],
  ['Memory::sync', 'memory'],
  ['Engine::sync', 'disk', 'memory'],
  ['<Disk as Engine>::sync', 'disk'],
  ['encode', 'turbofish'],
  ['encode::<Vec<u8>>', 'turbofish'],
  ['serve::{{closure}}', 'closure'],
  ['init', 'first', 'second'],
  ['init(net.c:7)', 'second'],
  ['::'],
  ['<'],
])('"%s" names what a user means by it', (given, ...keys) => {
  expect(functionsNamed(given, Object.values(NAMES))).toEqual(keys.map((key) => NAMES[key]));
});

it('a full name, as a schedule stores it, names only itself', () => {
  const all = [...Object.values(NAMES), 'other::kv::Store::put(int)'];
  for (const name of all) expect(functionsNamed(name, all)).toEqual([name]);
});

it('only parameters are taken off a name', () => {
  const names = ['f(void (*)(int)) const &', 'T::operator()', 'T::operator()(int)', 'main.(*T).f'];
  expect(names.map(withoutParameters)).toEqual(['f', 'T::operator()', 'T::operator()', 'main.(*T).f']);
});

it('a name is split into whole words', () => {
  expect(wordsOf('saveDraft WALFile raft_log.rs')).toBe('save draft wal file raft log rs');
});

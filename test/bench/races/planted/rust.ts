import type { Edit, Race } from '../race.js';

const trial = '--nodes 1 --nemesis none --rate 60 --time-limit 5s --seed 1';
const withRestarts =
  '--nodes 1 --workload append --nemesis kill:target=all,interval=4s,duration=100ms --snapshot-entries 10 --time-limit 12s --seed 1';

function after(file: string, text: string, added: string): Edit {
  return [file, text, text + added];
}

function apiField(name: string, type: string, value = 'Arc::default()'): Edit[] {
  return [
    after('api.rs', 'use serde_json::{json, Value};', '\nuse std::sync::Arc;'),
    after('api.rs', 'pub struct Api {', `\n    ${name}: Arc<${type}>,`),
    after('api.rs', 'Self { raft, machine', `, ${name}: ${value}`),
  ];
}

const READ = `let state = self.machine.state.lock().await;
                Ok(format!("ok {}", state.store.read(key)))`;

/** A snapshot copies the store, and then asks for its index. A node that loads it lacks the entries in between. */
const tornSnapshot: readonly Edit[] = [
  after('store.rs', '#[derive(Default, ', 'Clone, '),
  [
    'machine.rs',
    'let snapshot = self.state.lock().await.to_snapshot();',
    `let store = self.state.lock().await.store.clone();
        // window
        let (applied, members) = self.applied_state().await?;
        let snapshot = State { applied, members, store }.to_snapshot();`,
  ],
];

/** Two tasks draw the same request id, so the store takes the second update for a repetition. */
const sameRequestId: readonly Edit[] = [
  ...apiField('next_id', 'AtomicU64', 'Arc::new(RandomState::new().hash_one(0).into())'),
  after(
    'api.rs',
    'use std::sync::Arc;',
    '\nuse std::hash::{BuildHasher, RandomState};\nuse std::sync::atomic::{AtomicU64, Ordering::SeqCst};',
  ),
  after(
    'api.rs',
    'async fn update(&self, update: Update) -> Fallible<String> {',
    `
        let id = self.next_id.load(SeqCst);
        // window
        let update = update.once(id);
        self.next_id.store(id.wrapping_add(1), SeqCst);`,
  ),
  after(
    'store.rs',
    '    Append(String, Value),',
    `
    Once(u64, Box<Update>),
}

impl Update {
    pub fn once(self, id: u64) -> Self {
        Self::Once(id, Box::new(self))
    }`,
  ),
  after('store.rs', 'pub struct Store {', '\n    results: Vec<(u64, bool)>,'),
  after(
    'store.rs',
    'match update {',
    `
            Update::Once(id, update) => {
                if let Some(&(_, result)) = self.results.iter().find(|(known, _)| *known == id) {
                    return result;
                }
                let result = self.update(*update);
                self.results.insert(0, (id, result));
                self.results.truncate(16);
                return result;
            }`,
  ),
];

/** The journal's writer finds its queue empty, and only then begins to wait. A wake-up in between is lost. */
const lostWakeUp: readonly Edit[] = [
  ['log.rs', '{watch, Mutex}', '{oneshot, watch, Mutex, Notify}'],
  after(
    'log.rs',
    'const FILE: &str = "log";',
    `

#[derive(Default)]
struct Writer {
    queue: Mutex<Vec<(Vec<u8>, oneshot::Sender<()>)>>,
    filled: Notify,
}

impl Writer {
    async fn write(&self, line: Vec<u8>) {
        let (done, written) = oneshot::channel();
        self.queue.lock().await.push((line, done));
        self.filled.notify_waiters();
        written.await.expect("the writer never ends");
    }

    async fn run(self: Arc<Self>) {
        loop {
            let lines = std::mem::take(&mut *self.queue.lock().await);
            if lines.is_empty() {
                // window
                self.filled.notified().await;
            }
            for (line, done) in lines {
                disk::append(FILE, line).await;
                done.send(()).ok();
            }
        }
    }
}`,
  ),
  after('log.rs', 'pub struct Log {', '\n    writer: Arc<Writer>,'),
  [
    'log.rs',
    'Ok(Self { content, snapshots })',
    `let writer = Arc::new(Writer::default());
        tokio::spawn(writer.clone().run());
        Ok(Self { writer, content, snapshots })`,
  ],
  ['log.rs', 'disk::append(FILE, change.to_line())', 'self.writer.write(change.to_line())'],
];

/** A reader takes a read lock twice. Tokio's lock is fair, so a writer that queues in between blocks both for ever. */
const nestedReadLock: readonly Edit[] = [
  ['machine.rs', '{watch, Mutex}', '{watch, Mutex, RwLock}'],
  ['machine.rs', 'Mutex<State>', 'RwLock<State>'],
  ['machine.rs', '*self.state.lock()', '*self.state.write()'],
  ['machine.rs', 'mut state = self.state.lock()', 'mut state = self.state.write()'],
  ['machine.rs', 'snapshot = self.state.lock()', 'snapshot = self.state.read()'],
  ['machine.rs', 'self.state.lock()', 'self.state.read()'],
  after(
    'machine.rs',
    'impl Machine {',
    `
    pub async fn read(&self, key: &str) -> Fallible<String> {
        let state = self.state.read().await;
        // window
        if !self.is_initialized().await {
            return Err("the cluster is not initialized".into());
        }
        Ok(format!("ok {}", state.store.read(key)))
    }

    async fn is_initialized(&self) -> bool {
        self.state.read().await.applied.is_some()
    }
`,
  ),
  ['api.rs', READ, 'self.machine.read(key).await'],
  ['api.rs', 'state.lock()', 'state.read()'],
];

/** Reads of one key share an answer. A read can still join after the value was taken, and after it has changed. */
const lateJoiner: readonly Edit[] = [
  ...apiField('reads', 'Mutex<BTreeMap<String, Arc<OnceCell<String>>>>'),
  after('api.rs', 'use std::sync::Arc;', '\nuse std::collections::BTreeMap;\nuse tokio::sync::{Mutex, OnceCell};'),
  ['api.rs', READ, 'Ok(self.shared_read(key).await)'],
  after(
    'api.rs',
    'impl Api {',
    `
    async fn shared_read(&self, key: &str) -> String {
        let answer = self.reads.lock().await.entry(key.into()).or_default().clone();
        answer.get_or_init(|| self.render(key)).await.clone()
    }

    async fn render(&self, key: &str) -> String {
        let value = self.machine.state.lock().await.store.read(key).clone();
        // window
        let answer = format!("ok {value}");
        self.reads.lock().await.remove(key);
        answer
    }
`,
  ),
];

export const IN_RUST: readonly Race[] = [
  { name: 'rust-1', system: 'openraft', edits: tornSnapshot, harm: 'wrong answers', trial: withRestarts },
  { name: 'rust-2', system: 'openraft', edits: sameRequestId, harm: 'wrong answers', trial },
  { name: 'rust-3', system: 'openraft', edits: lostWakeUp, harm: 'no answers', trial },
  { name: 'rust-4', system: 'openraft', edits: nestedReadLock, harm: 'no answers', trial },
  { name: 'rust-5', system: 'openraft', edits: lateJoiner, harm: 'wrong answers', trial },
];

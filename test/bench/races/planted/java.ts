import type { Edit, Race } from '../race.js';

const trial = '--nodes 1 --nemesis none --rate 60 --time-limit 4s --seed 1';

function importing(file: string, ...classes: readonly string[]): Edit {
  return [file, 'package kv;\n\n', `package kv;\n\n${classes.map((name) => `import java.util.${name};\n`).join('')}`];
}

/** Adds members to the end of the file's class. */
function adding(file: string, members: string): Edit {
  return [file, '\n}\n', `\n${members}\n}\n`];
}

/** All threads share one builder, so a client's request can be replaced by another's. */
const sharedBuilder: readonly Edit[] = [
  adding(
    'Api.java',
    `
  private final RaftClientRequest.Builder requests = RaftClientRequest.newBuilder();`,
  ),
  ['Api.java', 'RaftClientRequest request =\n        RaftClientRequest.newBuilder()', 'requests'],
  [
    'Api.java',
    '(message))\n            .build();',
    `(message));
    // window
    RaftClientRequest request = requests.build();`,
  ],
];

/** A reader fills the cache with a value that an update has just evicted. */
const lateCacheFill: readonly Edit[] = [
  ['Api.java', 'LOGS_READS ? replicate(line) : query(words[1])', 'read(words[1])'],
  adding(
    'Api.java',
    `
  private String read(String key) throws IOException, InterruptedException {
    String barrier = replicate("read barrier");
    return barrier.startsWith("ok") ? ((Machine) division.getStateMachine()).lookUp(key) : barrier;
  }`,
  ),
  importing('Machine.java', 'Map', 'concurrent.ConcurrentHashMap'),
  ['Machine.java', '      store = Store.parse(', '      answers.clear();\n      store = Store.parse('],
  [
    'Machine.java',
    'String answer = store.execute(entry.getStateMachineLogEntry().getLogData().toStringUtf8());',
    `String request = entry.getStateMachineLogEntry().getLogData().toStringUtf8();
    String answer = store.execute(request);
    answers.remove(request.split(" ")[1]);`,
  ],
  adding(
    'Machine.java',
    `
  private final Map<String, String> answers = new ConcurrentHashMap<>();

  String lookUp(String key) {
    String answer = answers.get(key);
    if (answer == null) {
      synchronized (this) {
        answer = "ok " + store.read(key);
      }
      // window
      answers.put(key, answer);
    }
    return answer;
  }`,
  ),
];

/** A batch is encoded before it is closed. A write that joins in between is acknowledged, but never replicated. */
const openBatch: readonly Edit[] = [
  importing('Api.java', 'concurrent.CompletableFuture', 'concurrent.locks.ReentrantLock'),
  ['Api.java', 'default -> replicate(line);', 'case "cas" -> replicate(line);\n        default -> batch(line);'],
  adding(
    'Api.java',
    `
  private final ReentrantLock batchLock = new ReentrantLock();
  private final List<String> batched = new ArrayList<>();
  private CompletableFuture<String> batchAnswer;

  /** The first writer of a batch replicates it for all. */
  private String batch(String line) {
    CompletableFuture<String> answer;
    boolean isFirst;
    batchLock.lock();
    try {
      isFirst = batched.isEmpty();
      if (isFirst) {
        batchAnswer = new CompletableFuture<>();
      }
      batched.add(line);
      answer = batchAnswer;
    } finally {
      batchLock.unlock();
    }
    if (isFirst) {
      String entry = encodeBatch();
      // window
      closeBatch();
      try {
        answer.complete(replicate(entry));
      } catch (IOException | InterruptedException | RuntimeException error) {
        answer.completeExceptionally(error);
      }
    }
    return answer.join();
  }

  private String encodeBatch() {
    batchLock.lock();
    try {
      return String.join("\\n", batched);
    } finally {
      batchLock.unlock();
    }
  }

  private void closeBatch() {
    batchLock.lock();
    try {
      batched.clear();
    } finally {
      batchLock.unlock();
    }
  }`,
  ),
  ['Machine.java', 'store.execute(', 'store.executeAll('],
  adding(
    'Store.java',
    `
  String executeAll(String requests) {
    String answer = "ok";
    for (String request : requests.split("\\n")) {
      answer = execute(request);
    }
    return answer;
  }`,
  ),
];

/** A request takes two monitors in one order, and the thread that applies entries takes them in the other. */
const lockOrder: readonly Edit[] = [
  [
    'Api.java',
    '    // A new leader refuses',
    `    if (!((Machine) division.getStateMachine()).quota.admits(line)) {
      return "error the store is full";
    }
    // A new leader refuses`,
  ],
  ['Machine.java', '    updateLastAppliedTermIndex(', '    quota.invalidate();\n    updateLastAppliedTermIndex('],
  adding(
    'Machine.java',
    `
  final Quota quota = new Quota();

  final class Quota {
    private static final int MOST_KEYS = 1_000_000;
    private int keys = -1;

    synchronized boolean admits(String request) {
      if (request.startsWith("read")) {
        return true;
      }
      if (keys < 0) {
        // window
        keys = countKeys();
      }
      return keys < MOST_KEYS;
    }

    synchronized void invalidate() {
      keys = -1;
    }
  }

  private synchronized int countKeys() {
    return store.size();
  }`,
  ),
  adding(
    'Store.java',
    `
  int size() {
    return values.size();
  }`,
  ),
];

/** A background thread moves recent values into the main table. On their way, they are in neither. */
const valuesInTransit: readonly Edit[] = [
  ['Store.java', 'values.forEach(', 'merged(recent).forEach('],
  ['Store.java', 'values.getOrDefault(key, "null")', 'recent.getOrDefault(key, values.getOrDefault(key, "null"))'],
  [
    'Store.java',
    `if (value.equals("null")) {
      values.remove(key);
    } else {
      values.put(key, value);
    }`,
    'recent.put(key, value);',
  ],
  ['Store.java', 'final Map<String, String> values', 'Map<String, String> values'],
  ...['serialize', 'read', 'execute'].map(
    (method): Edit => ['Store.java', `String ${method}(`, `synchronized String ${method}(`],
  ),
  adding(
    'Store.java',
    `
  private Map<String, String> recent = new TreeMap<>();

  void compact() {
    Map<String, String> frozen;
    synchronized (this) {
      frozen = recent;
      recent = new TreeMap<>();
    }
    // window
    Map<String, String> table = merged(frozen);
    synchronized (this) {
      values = table;
    }
  }

  private Map<String, String> merged(Map<String, String> newer) {
    var table = new TreeMap<>(values);
    table.putAll(newer);
    table.values().removeIf("null"::equals);
    return table;
  }`,
  ),
  importing('Machine.java', 'concurrent.Executors', 'concurrent.TimeUnit'),
  ['Machine.java', 'private Store store', 'private volatile Store store'],
  adding(
    'Machine.java',
    `
  Machine() {
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(() -> store.compact(), 1, 1, TimeUnit.SECONDS);
  }`,
  ),
];

export const IN_JAVA: readonly Race[] = [
  { name: 'java-1', system: 'ratis', edits: sharedBuilder, harm: 'wrong answers', trial },
  { name: 'java-2', system: 'ratis', edits: lateCacheFill, harm: 'wrong answers', trial },
  { name: 'java-3', system: 'ratis', edits: openBatch, harm: 'wrong answers', trial },
  { name: 'java-4', system: 'ratis', edits: lockOrder, harm: 'no answers', trial },
  { name: 'java-5', system: 'ratis', edits: valuesInTransit, harm: 'wrong answers', trial },
];

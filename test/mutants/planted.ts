// `npx tsx test/mutants/planted.ts [NUMBERS [ARGUMENTS…]]`: says whether `npm test` catches small faults in src. See test/README.md.
import { readFileSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';

/** Each fault drops the line of `src/FILE` at which this text begins. */
const FAULTS: readonly (readonly [file: string, text: string])[] = [
  ['conformance/raft/mapping.ts', "if (former === undefined || (state.state === 'Le"],
  ['guests/javascript/node/fs/contents.ts', 'if (flush) fsync(fd);'],
  ['run/execution/run-phases.ts', 'if (leftUs > 0) await sleep(clock, Math.max(left'],
  ['run/diagnosis/debug/stored-history.ts', 'if (!existsSync(file)) return undefined;'],
  ['results/store/results.ts', "if (isCode(error, 'EEXIST')) continue;"],
  ['conformance/quint/evaluator.ts', 'if (made !== undefined) this.set(id, made);'],
  ['checkers/history/transactions/dependencies/list-dependencies.ts', 'if (appended === NO_WRITER) continue;'],
  [
    'checkers/history/transactions/dependencies/list-dependencies.ts',
    'if (state <= certain && successor >= length) las',
  ],
  ['conformance/raft/partial/snapshots.ts', 'if (!isTaken) return state;'],
  ['checkers/history/kafka/observations.ts', "if (f === 'crash' || operation.completion?.kind "],
  ['backends/build/file-hashes.ts', 'if (!entry.isDirectory()) return name.test(entry'],
  ['run/faults/scenario-player.ts', "if (step.until === 'served') await this.untilSer"],
  ['guests/linux/places/dwarf.ts', 'if (size === undefined) return none;'],
  ['campaign/shrink/schedule-recorder.ts', "if (event.kind === 'invoke') this.dueUs.push(Mat"],
  ['checkers/linearizability-checker/search.ts', 'if (next !== ILLEGAL_STEP && next !== state) mov'],
  ['checkers/models/object-operations.ts', "if (f === 'acquire') return operationOf(pair, { "],
  ['checkers/history/linearizability/etcd/watch-rules.ts', 'if (revision === undefined) continue;'],
  ['checkers/history/linearizability/etcd/narrow-gaps.ts', 'if (isSole && !reserved.has(pool)) reserved.set('],
  ['backends/sim/process-time.ts', 'if (this.isOver) return;\n      happen();'],
  ['systems/maelstrom/exchange.ts', 'if (this.traitors.has(answer.node ?? node)) this'],
  ['core/history/signs.ts', "if (typeof message !== 'object' || ArrayBuffer.i"],
  ['run/recordings/history-models.ts', "if (model === 'kafka') return kafkaLogs();"],
  ['guests/linux/sockets/udp-socket.ts', 'if (flags & MESSAGE_FLAGS.more) return this.refu'],
  ['systems/etcd/membership.ts', 'if (id === undefined) return leader;'],
  ['campaign/certificate/seal.ts', "if (signature && !signed) changes.push('The sign"],
  ['guests/load.ts', "if (!statSync(file).isFile()) return '';"],
  ['campaign/certificate/verify-files.ts', 'if (same.length > 0) this.remarks.proved.push(un'],
  ['run/checks/disk-damage.ts', 'if (!wipe) return undefined;'],
  ['guests/linux/places/native-code.ts', 'if (sources.some((source) => /(^|[^/])src\\/lib\\.'],
  ['conformance/tla/warnings.ts', 'if (unknownReason !== undefined) reasons.add(unk'],
  ['checkers/linearizability-checker/register/zones.ts', 'if (cluster >= this.value.length || value >= thi'],
  ['guests/linux/places/rust/first-polls.ts', 'if (steps === 0 || (next.length < 2 && !compares'],
  ['campaign/runs/perform-request.ts', 'if (run.isStored) deleteResult(given.store, run.record.id);\n    limits'],
  ['run/ending/quiescence.ts', "if (run.plugins.hasThrownIn('status')) return 't"],
  ['backends/sim/hosted-node.ts', 'if (this.host) return;'],
  ['conformance/raft/safety/timers/timers.ts', 'if (this.leadership?.term === event.term && even'],
  ['checkers/importers/record-reader.ts', 'if (field === undefined) this.anonymous = true;'],
  ['conformance/pbft/duties/promptness.ts', "if (event.name === 'InstallState' || interval =="],
  ['results/report/run-view/build-run-view.ts', 'if (run.ownSpecification !== undefined || !isBui'],
  ['conformance/tla/scope.ts', 'if (scope.firstStates === 0)'],
];

/** Returns the function that removes the fault. */
function plant(number: number): () => void {
  const fault = FAULTS[number - 1];
  if (!fault) throw new Error(`There is no fault ${number}. Give numbers from 1 to ${FAULTS.length}, such as 3,7.`);
  const [path, text] = fault;
  const file = `src/${path}`;
  const source = readFileSync(file, 'utf8');
  if (source.split(text).length !== 2) throw new Error(`Fault ${number}: ${file} must have "${text}" exactly once.`);
  // An `else` may follow.
  writeFileSync(file, source.replace(text, 'if (false) {} // $&'));
  return () => writeFileSync(file, source);
}

// Ctrl-C ends the tests, after which the sources are restored.
const interrupt = new AbortController();
process.on('SIGINT', () => interrupt.abort());

const [numbers, ...more] = process.argv.slice(2);
for (const together of numbers ? [numbers.split(',').map(Number)] : FAULTS.map((_, index) => [index + 1])) {
  const removals: (() => void)[] = [];
  try {
    for (const number of together) removals.push(plant(number));
    const { failed, all } = await execa('npm', ['test', '--', '--bail=1', ...more], { reject: false, all: true });
    if (interrupt.signal.aborted) break;
    const failure = /FAIL .*/.exec(all)?.[0];
    if (failed && failure === undefined) throw new Error(`The tests did not run:\n${all}`);
    console.log(`${together}: ${failure ? `caught, ${failure}` : 'missed'}`);
  } finally {
    // Two faults can be in one file.
    for (const remove of removals.reverse()) remove();
  }
}

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { execa } from 'execa';
import { showTime } from '../../src/core/kernel/units.js';
import { ResultsStore, RunFolder } from '../../src/results/store/results.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { filesTool } from '../../src/run/diagnosis/debug/files/files-tool.js';
import { parseStopPoint, type StopPoint } from '../../src/run/diagnosis/debug/stop-point.js';
import { StoredHistory } from '../../src/run/diagnosis/debug/stored-history.js';
import { replayTo } from '../../src/run/diagnosis/debug/watched-replay.js';
import { performTrial } from '../../src/run/execution/trial.js';
import { etcdRun, NATIVE_GUESTS } from '../support/native-systems.js';
import { allCpuSeconds } from './cpu-seconds.js';

const MOST_RATIO = 1.2;

/** What etcd logs and calls when a node restarts. */
const RESTART = { log: 'restarting', function: 'restartNode' } as const;

const environment = {
  catalogue: await loadCatalogue(NATIVE_GUESTS),
  onProgress: () => {},
  signal: new AbortController().signal,
  hashed: true,
};

/**
 * `npm run bench -- debug [seconds]`: what it costs to stop three etcd where one restarts after that long, against a plain
 * replay of as many events. Each way has a new process, and all run at once, so that a busy machine slows them alike.
 * Times include the supervisors and the programs. Exits with 1 if a stop costs over a fifth more.
 */
export default async function debug([seconds = '20', ...rest]: readonly string[]): Promise<void> {
  if (seconds === 'one') return console.log(await measure(rest));
  const store = new ResultsStore(mkdtempSync(join(tmpdir(), 'assay-debug-')));
  const power = { name: 'power', options: { target: 'one', after: 'calm', interval: `${seconds}s`, duration: '1s' } };
  let [events, atUs] = [0, 0];
  const { id } = await performTrial(
    { ...etcdRun(1, Number(seconds) + 3, []), nemeses: [power] },
    {
      ...environment,
      store,
      onEvent: () => void (atUs === 0 && events++),
      onLogLine(timeUs, _, line) {
        if (line.includes(RESTART.log)) atUs ||= timeUs;
      },
    },
  );
  const ways = [
    ['events', String(events)],
    ['--at', showTime(atUs)],
    ['--at', `log:${RESTART.log}`],
    ['--at', `function:${RESTART.function}`],
    ['--at', showTime(atUs), '--files'],
  ];
  try {
    const command = [...process.execArgv, process.argv[1] as string, 'debug', 'one', store.open(id).path];
    const children = await Promise.all(ways.map((way) => execa(process.execPath, [...command, ...way])));
    const times = children.map(({ stdout }) => Number(stdout));
    for (const [at, time] of times.entries()) {
      const ratio = time / (times[0] as number);
      const way = at === 0 ? 'a plain replay' : (ways[at] as string[]).join(' ');
      console.log(`${way.padEnd(28)}${time.toFixed(2)} s, ${ratio.toFixed(2)} times`);
      if (ratio > MOST_RATIO) process.exitCode = 1;
    }
  } finally {
    rmSync(store.path, { recursive: true });
  }
}

async function measure([path = '', way, at = '', files]: readonly string[]): Promise<number> {
  const folder = new RunFolder(path);
  const { options } = await folder.readRecord();
  const before = allCpuSeconds();
  if (way === 'events') await performTrial(options, { ...environment, limits: { mostEvents: Number(at) } });
  else {
    const comparing = ((await StoredHistory.read(folder)) as StoredHistory).comparing(() => {
      throw new Error(`the replay to ${at} differs from the run`);
    });
    const writing = files ? [filesTool(folder.file('files'), () => {})] : [];
    await replayTo(parseStopPoint({ at }) as StopPoint, options, [comparing, ...writing], environment);
  }
  // A supervisor's time counts once it has exited.
  await setTimeout(1000);
  return allCpuSeconds() - before;
}

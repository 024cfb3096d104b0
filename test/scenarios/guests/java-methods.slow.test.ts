import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { runOptions } from 'assay';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { findInPath } from '../../../src/backends/process/command.js';
import { FunctionsObserver } from '../../../src/campaign/runs/observers/functions.js';
import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { functionsNamed, withoutParameters } from '../../../src/core/ports/function-names.js';
import type { FunctionTracer } from '../../../src/core/ports/functions.js';
import type { GuestEnvironment, GuestProgram } from '../../../src/guests/guest.js';
import { javaCache } from '../../../src/guests/linux/jvm/cache.js';
import { loadNative } from '../../../src/guests/linux/load.js';
import { NativeProcess } from '../../../src/guests/linux/process.js';
import { workingSupervisor } from '../../../src/guests/linux/supervisor.js';
import { renderLcov } from '../../../src/results/report/lcov.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { faultEvents } from '../../../src/results/story/fault-events.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { buildFolder, lacksSupervisor, lacksTool, takeLog } from '../../support/native.js';
import { NATIVE_GUESTS } from '../../support/native-systems.js';
import { nightly } from '../../support/nightly.js';
import { lacksPackages } from '../../support/requirements.js';
import { ScriptedGuests } from '../../support/scripted-guests.js';

const SOURCES = resolve(NATIVE_GUESTS, 'methods');
/** What JaCoCo reports for the tour: each method's name, and whether it ran. */
const OF_JACOCO = join(SOURCES, 'tour/jacoco.txt');
const JACOCO = '0.8.14';

const catalogue = await loadCatalogue(NATIVE_GUESTS);
const environment = { catalogue, signal: new AbortController().signal, hashed: true };
const folder = buildFolder();
const [classes, jar] = [join(folder, 'classes'), join(folder, 'app.jar')];

/** The one in the search path, and those of 17 or newer that the system has installed. */
function javas(): string[] {
  const names = existsSync('/usr/lib/jvm') ? readdirSync('/usr/lib/jvm') : [];
  const installed = names.flatMap((name) => (/-(17|2\d)\b/.test(name) ? `/usr/lib/jvm/${name}/bin/java` : []));
  return [...new Set([findInPath('java') ?? '', ...installed].filter(existsSync).map((path) => realpathSync(path)))];
}

async function simulated(program: GuestProgram, processors = 1) {
  const guests = new ScriptedGuests(1, ['tour']);
  guests.equipment = { processors };
  await guests.play(() => guests.start(guests.n1, program, 10_000)).finally(() => guests.n1.stop());
  const all = guests.sight?.all().filter((each) => each.package === 'tour') ?? [];
  return { all, log: takeLog(guests.n1), replayWarnings: [...guests.n1.caveats.replayWarnings] };
}

function runOf(script: string, race: string, at: string): RunOptions {
  const bin = join(folder, 'start.sh');
  writeFileSync(bin, `#!/bin/sh\n${script} "$@"\n`, { mode: 0o755 });
  const nemeses = at ? [{ name: 'stall', options: { at, duration: '30ms', interval: '10ms', rounds: '8' } }] : [];
  const load = { workloadOptions: { keys: '1' }, timeLimitMs: at ? 1500 : 500, rate: 50 };
  return runOptions({
    system: 'races',
    systemOptions: { bin, race },
    backend: 'sim',
    nodes: 1,
    seed: 1,
    nemeses,
    ...load,
  });
}

async function observed(options: RunOptions, packages?: string[]) {
  const races = catalogue.systems.get('races') as System;
  const systems = new Map([['races', { ...races, node: { ...races.node, ...(packages && { packages }) } }]]);
  const events: RunEvent[] = [];
  const views: FunctionTracer[] = [];
  const listeners = {
    onEvent: (event: RunEvent) => events.push(event),
    onFunctions: (view: FunctionTracer) => views.push(view),
  };
  const record = await performTrial(options, { ...environment, catalogue: { ...catalogue, systems }, ...listeners });
  const observer = new FunctionsObserver();
  for (const view of views) observer.onFunctions?.(view, undefined);
  const { functions } = observer.addTo({}, record, races);
  return {
    record,
    events,
    lcov: functions && renderLcov(functions),
    ran: views[0]?.names('run'),
    limits: [...(views[0]?.limits ?? [])],
  };
}

describe.skipIf((await lacksSupervisor()) || lacksTool('javac'))('the methods of a Java program', () => {
  beforeAll(async () => {
    const sources = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.java'),
    );
    await execa('javac', ['-J-XX:TieredStopAtLevel=1', '-g', '--release', '17', '-d', classes, ...sources], {
      cwd: SOURCES,
    });
    writeFileSync(join(folder, 'manifest'), 'Main-Class: kv.Races\nClass-Path: libraries.jar\n');
    await execa('jar', ['cfm', jar, '../manifest', 'kv'], { cwd: classes });
    await execa('jar', ['cf', '../libraries.jar', 'org', 'com'], { cwd: classes });
  });

  it.each(javas())('work as before on %s, and are listed as JaCoCo lists them', async (java) => {
    // The JIT logs each method that it gives up because of its monitors.
    const args = ['-Xverify:remote', '-Xbatch', '-Xlog:monitormismatch', '-cp', classes, 'tour.Tour'];
    const { all, log, replayWarnings } = await simulated(await loadNative({ file: java, args }));
    const expected = (await execa(java, args)).stdout.split('\n');
    expect([log.slice(0, expected.length), replayWarnings]).toEqual([expected, []]);
    const rows = all.flatMap(({ name, firstUs, isListed }) =>
      isListed ? `${withoutParameters(name)} ${firstUs !== undefined}\n` : [],
    );
    // Compilers number lambdas differently.
    const plain = (text: string) =>
      text
        .replace(/main\$\d/g, 'main')
        .split('\n')
        .sort();
    expect(plain(rows.join(''))).toEqual(plain(readFileSync(OF_JACOCO, 'utf8')));
  });

  it.each(javas())('run at the same times again on %s, with G1 and a loop that spins', async (java) => {
    const program = await loadNative({
      file: java,
      args: ['-Xlog:gc,os+thread:stdout:uptimenanos', '-cp', classes, 'tour.Tour'],
    });
    const first = await simulated(program, 4);
    expect(first.log.join()).toMatch(/Using G1.*leads true.*Thread finished/);
    expect(first.replayWarnings).toEqual([]);
    expect(await simulated(program, 4)).toEqual(first);
  });

  nightly(it.skipIf(lacksPackages()))('are stored as JaCoCo reports them', async () => {
    const run = execa({ cwd: folder });
    for (const artifact of [`agent:${JACOCO}:jar:runtime`, `cli:${JACOCO}:jar:nodeps`])
      await run`mvn -q dependency:copy -Dartifact=org.jacoco:org.jacoco.${artifact} -DoutputDirectory=.`;
    await run`java -javaagent:org.jacoco.agent-${JACOCO}-runtime.jar -cp classes tour.Tour`;
    await run`java -jar org.jacoco.cli-${JACOCO}-nodeps.jar report jacoco.exec --classfiles classes/tour --xml report.xml`;
    const report = readFileSync(join(folder, 'report.xml'), 'utf8').replaceAll('&lt;', '<').replaceAll('&gt;', '>');
    const rows = report
      .split('<class name="')
      .flatMap((text) =>
        [...text.matchAll(/<method name="(.*?)".*?"METHOD" missed="(\d)"/g)].map(
          ([, name, missed]) => `${text.split('"')[0]}.${name} ${missed === '0'}\n`,
        ),
      );
    await expect(rows.sort().join('')).toMatchFileSnapshot(OF_JACOCO);
  });

  it('have their locks and the names that users type, also in a module', async () => {
    const { all } = await simulated(
      await loadNative({ file: 'java', args: ['--module-path', classes, '-m', 'methods/tour.Tour'] }),
    );
    const lines = readFileSync(join(SOURCES, 'tour/Tour.java'), 'utf8').split('\n');
    const locks = all.filter(({ name, firstUs }) => name.includes('takeLocks#') && firstUs !== undefined);
    expect(locks.map(({ line = 0 }) => lines[line - 1]?.trim())).toEqual([
      'readers.lock();',
      'synchronized (terms) {',
      'terms.put("n1", 1L);',
      'counter.next();',
      'term.compareAndSet(1, 2);',
    ]);
    const names = all.map(({ name }) => name);
    const typed = ['tour.Tour.halve#lock1', 'Saved.next', 'Tour$Saved.<init>', 'choose(Role,byte[][])', 'Tour.init'];
    expect(typed.flatMap((given) => functionsNamed(given, names))).toEqual([
      'tour/Tour.halve#lock1',
      'tour/Tour$Saved.next',
      'tour/Tour$Saved.<init>',
      'tour/Tour.choose(Role, byte[][])',
    ]);
  });

  it('pause a thread before their monitor, which shows a race, and its schedule makes the same calls', async () => {
    const { record, events, lcov } = await observed(runOf(`java -jar ${jar}`, 'cas', 'Races.put'));
    expect(lcov).toMatch(/^SF:kv\/Races\.java$.*^FN:23,kv\/Races\.put$.*^FNDA:1,kv\/Races\.put$/ms);
    expect(record.verdict).toBe('invalid');
    expect(faultEvents(events.filter((event) => event.kind === 'fault'))[0]?.text).toMatch(
      /as it enters `Races\.put` \(Races\.java:23\)$/,
    );
    const recorder = new ScheduleRecorder();
    for (const event of events) recorder.observe(event);
    const repeated = await performTrial(
      recorder.scheduled(record.options, { rule: 'none', checker: 'none' }),
      environment,
    );
    expect(repeated.facts.systemCalls).toBe(record.facts.systemCalls);
    expect((await observed(runOf(`java -jar ${jar}`, 'none', 'any'))).record.verdict).toBe('valid');
  });

  it('are rewritten once, and neither a cold cache nor looking at them changes an event', async () => {
    // Its name makes this entry of the cache the test's own.
    const broken = join(folder, `${folder.slice(-6)}.jar`);
    cpSync(join(folder, 'manifest'), broken);
    const options = runOf(`cd /tmp\nexec java -cp ${jar}:${broken}: kv.Races`, 'none', '');
    const { record, ran, limits } = await observed(options);
    expect(ran?.filter((name) => !name.startsWith('kv/'))).toEqual(['org/example/raft/Log.append']);
    expect(limits).toEqual([
      expect.stringContaining('1 library (com.fasterxml)'),
      expect.stringContaining('.jar, because it is not a jar'),
    ]);
    const list = readdirSync(javaCache())
      .map((name) => join(javaCache(), name, 'probes.json'))
      .find((file) => existsSync(file) && readFileSync(file, 'utf8').includes(limits[1] as string)) as string;
    const { ctimeMs } = statSync(list);
    const warm = await performTrial(options, environment);
    expect([warm.facts.systemCalls, statSync(list).ctimeMs]).toEqual([record.facts.systemCalls, ctimeMs]);
    rmSync(join(list, '..'), { recursive: true });
    expect((await performTrial(options, environment)).facts.systemCalls).toBe(record.facts.systemCalls);
  });

  it('are seen in an image, behind an absolute link', async () => {
    const [image, file] = [join(folder, 'image'), javas()[0] as string];
    cpSync(classes, join(image, 'app-1.0'), { recursive: true });
    symlinkSync('/app-1.0', join(image, 'app'));
    const runtime = ['/usr', '/lib', '/lib64', '/etc', join(file, '../..')].filter(existsSync);
    const mounted = Object.fromEntries(runtime.map((path) => [path, realpathSync(path)]));
    const launch = { file, args: [file, 'tour.Tour'], env: { CLASSPATH: '/app' }, shared: [], mounted, image };
    const build = await workingSupervisor();
    const start = (machine: GuestEnvironment) => new NativeProcess(build, launch, machine);
    const { all } = await simulated({ hash: '', way: '', start });
    expect(all.find(({ name }) => name === 'tour/Tour.halve')?.firstUs).toBeDefined();
  });

  it('count as `packages` says', async () => {
    const options = runOf(`java -jar ${jar}`, 'none', '');
    expect((await observed(options, ['com.fasterxml'])).ran).toEqual(['com/fasterxml/Json.of']);
    expect(await observed(options, [])).toMatchObject({ ran: [], limits: [], record: { verdict: 'valid' } });
  });

  it.each([
    ["/assay/data/app.jar, which is on the node's own disk", `cp ${jar} ${folder}/libraries.jar .\njava -jar app.jar`],
    ['a JVM with -Xshare:on', `java -Xshare:on -jar ${jar}`],
  ])('are not seen in %s, and the run goes on and says so', async (what, script) => {
    const { record, events } = await observed(runOf(script, 'none', 'any'));
    expect(record.verdict).toBe('valid');
    expect(JSON.stringify(events)).toContain(`cannot see the methods of ${what}`);
  });
});

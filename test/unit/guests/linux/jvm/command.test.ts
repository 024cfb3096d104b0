import { expect, it } from 'vitest';
import { javaCommandOf } from '../../../../../src/guests/linux/jvm/command.js';

const TEXTS: Readonly<Record<string, string>> = {
  '/jdk/release': 'IMPLEMENTOR="Debian"\nJAVA_VERSION="17.0.15"\n',
  '/app/arguments': '# -jar\n-Xmx1g -cp "my lib.jar"\n',
  '/app/flags': '+UseZGC',
};

function read(line: string, env: Record<string, string> = {}) {
  const files = { textOf: (path: string) => TEXTS[path] ?? '', namesIn: () => ['a.jar', 'b.txt', 'c.JAR'] };
  return javaCommandOf({ program: '/jdk/bin/java', folder: '/app', args: line.split(' '), env }, files);
}

it.each([
  ['-cp lib/*:/conf Main -cp other', ['/app/lib/a.jar', '/app/lib/c.JAR', '/conf'], 'Main'],
  ['--add-opens a/b=c --class-path=x.jar Main', ['/app/x.jar'], 'Main'],
  ['-cp unused -jar -Xmx1g x.jar --version', ['/app/x.jar'], undefined],
  ['@arguments Main', ['/app/my lib.jar'], 'Main'],
  ['-p mods --module=app/Main first', ['/variable'], 'app/Main'],
])('the class path and the main class of `java %s` are as the launcher finds them', (line, classPath, mainClass) => {
  expect(read(line, { CLASSPATH: '/variable' })).toMatchObject({ home: '/jdk', version: 17, classPath, mainClass });
});

it('options also come from variables and files', () => {
  const env = { JAVA_TOOL_OPTIONS: '-Da', JDK_JAVA_OPTIONS: '-Db', _JAVA_OPTIONS: '-Dc' };
  expect(read('-XX:Flags=flags Main', env)?.options).toEqual(['-Da', '-Db', '-XX:+UseZGC', '-Dc']);
});

it.each(['-version', '-version Main', '-cp'])('`java %s` runs no program', (line) => {
  expect(read(line)).toBeUndefined();
});

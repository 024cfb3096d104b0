import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { syncHooks } from '../../../../../src/core/typescript/hooks.js';
import { inspectable } from '../../../../../src/guests/javascript/inspected-script.js';
import { readCode } from '../../../../../src/guests/javascript/read-code.js';
import { folderWith } from '../../../../support/plugin-folder.js';

/** The compiler moves its lines. */
const WITH_ENUM = `enum Role { Leader, Follower }\n${'\n'.repeat(40)}export const role = Role.Leader;\n`;
const PLAIN = `import './role.js';\n\nconst role: string = 'leader';\n`;

/** Where a debugger finds the line that sets `role`. */
function sourceOfRole(code: string): string {
  const payload = JSON.parse(atob(/sourceMappingURL=data:.*base64,(.*)$/.exec(code)?.[1] ?? ''));
  const line = code.split('\n').findIndex((text) => text.includes('const role'));
  const entry = new SourceMap(payload).findEntry(line, 0);
  return 'originalLine' in entry ? `${entry.originalSource}:${entry.originalLine + 1}` : 'nowhere';
}

it("a plugin's TypeScript whose lines move has a source map", () => {
  const path = join(folderWith({ 'role.ts': WITH_ENUM }), 'role.ts');
  const { source } = syncHooks.load(pathToFileURL(path).href, {}, () => expect.unreachable());
  expect(sourceOfRole(String(source))).toBe(`${path}:42`);
});

it("each file of an inspected guest leads to its source on the user's machine", async () => {
  const folder = folderWith({ 'main.ts': PLAIN, 'role.ts': WITH_ENUM });
  const { code, sources } = await readCode(join(folder, 'main.ts'));
  const [main, role] = sources.map((path) => pathToFileURL(path).href);
  expect(inspectable(code, sources).files.map(({ text }) => sourceOfRole(text))).toEqual([`${main}:3`, `${role}:42`]);
});

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cargo } from './cargo.js';
import { go } from './go.js';
import { maven } from './maven.js';
import type { BuildTool } from './tool.js';

export const TOOLS: readonly BuildTool[] = [go, cargo, maven];

/** The tool whose manifest is in the folder. */
export function toolIn(folder: string): BuildTool | undefined {
  return TOOLS.find(({ manifest }) => existsSync(join(folder, manifest)));
}

#!/usr/bin/env node
import { runCommandLine } from './program.js';

const exitCode = await runCommandLine(process.argv.slice(2));
// Exit explicitly once the output is flushed, because an open connection would keep the process alive.
process.stdout.write('', () => process.exit(exitCode));

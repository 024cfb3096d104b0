#!/usr/bin/env node
import { readConfig } from '../../consensus/node/config.js';
import { crash, EXIT } from '../../consensus/node/exit.js';
import { type Logger, stderrLog } from '../../consensus/node/log.js';
import { type RunningNode, startNode } from '../../consensus/node/start.js';
/** One node as a process. See src/consensus/node/README.md. */
import { AssayError, type ErrorCode } from '../../core/kernel/errors.js';
import { hostedSystem } from './hosted-system.js';

const CONFIGURATION_ERRORS: readonly ErrorCode[] = ['bad-argument', 'bad-option', 'unknown-name'];

/** The timeout for a graceful stop, because the sender of the signal is waiting. */
const STOP_WITHIN_MS = 900;

async function main(): Promise<void> {
  let log = stderrLog(undefined);
  process.on('uncaughtException', (error) => crash(log, error));
  process.on('unhandledRejection', (error) => crash(log, error));
  let isReady = false;
  try {
    const config = readConfig(process.argv.slice(2), process.env);
    log = stderrLog(config.id);
    const system = await hostedSystem(config.system);
    let running: RunningNode | undefined;
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => stop(log, signal, running));
    running = await startNode(config, system, log, (error) => crash(log, error));
    isReady = true;
    log('info', 'ready', {
      system: system.name,
      clientPort: config.clientPort,
      pid: process.pid,
      nodeVersion: process.version,
      allowFaults: config.allowFaults,
    });
  } catch (error) {
    if (isReady || !(error instanceof AssayError)) crash(log, error);
    log('error', error.message, { code: error.code, wayOut: error.wayOut });
    process.exit(CONFIGURATION_ERRORS.includes(error.code) ? EXIT.badConfiguration : EXIT.cannotStart);
  }
}

function stop(log: Logger, signal: string, running: RunningNode | undefined): void {
  log('info', `stopping: ${signal}`);
  if (!running) process.exit(EXIT.stopped);
  setTimeout(() => {
    log('warn', `stopped without finishing after ${STOP_WITHIN_MS} ms`);
    process.exit(EXIT.stopped);
  }, STOP_WITHIN_MS);
  running.stop().then(
    () => {
      log('info', 'stopped');
      process.exit(EXIT.stopped);
    },
    (error: unknown) => crash(log, error),
  );
}

await main();

import { z } from 'zod';
import { exitCodeChecker } from '../../checkers/test-commands/exit-codes.js';
import { durationMs } from '../../core/contracts/options.js';
import { TEST_COMMAND_F, TEST_COMMANDS_NAME } from '../../core/contracts/test-commands.js';
import { defineWorkload } from '../../core/contracts/workload.js';

const options = z.object({
  template: z
    .string()
    .min(1)
    .optional()
    .describe('the template (a folder of test commands) to run; default: chosen at random'),
  calm: durationMs(1000).describe('how long the driver commands run before the first fault'),
  timeout: durationMs(120_000).describe('how long a command may take while no fault is active'),
});

export type CommandOptions = z.output<typeof options>;

/** The workload of every system that has test commands. It has no clients, so the run chooses the commands itself. */
export const testCommands = defineWorkload({
  name: TEST_COMMANDS_NAME,
  description: "Runs the system's own test commands. Each command must exit with code 0.",
  options,
  needs: [TEST_COMMAND_F],
  create: () => ({ next: () => ({ f: TEST_COMMAND_F }), finalReads: () => [], checkers: () => [exitCodeChecker()] }),
});

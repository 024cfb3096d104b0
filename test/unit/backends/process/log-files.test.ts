import { expect, it } from 'vitest';
import { witnessProgram } from '../../../contract/witness/systems.js';
import { lineCluster } from '../../../support/line-cluster.js';

const PANIC = 'panic: index out of range\\n\\ngoroutine 1 [running]:\\nmain.apply()\\n\\t/src/main.go:7 +0x1d\\n';

it.for([
  ['logs/server.log', 1],
  ['logs/server.txt', 0],
] as const)(
  "a panic in a child process's %s is %i crashes, if `logFiles` has *.log",
  async ([file, count], context) => {
    const system = { ...witnessProgram, logFiles: ['/assay/data/logs/*.log'] };
    const script = `mkdir logs; printf '${PANIC}' > ${file}; echo written; exec sleep 1000`;
    const { cluster, crashes, heard } = await lineCluster(context, script, { system });
    await heard(1);
    await cluster[Symbol.asyncDispose]();
    expect(crashes.map(({ cause }) => cause)).toEqual(Array(count).fill('panic'));
  },
);

// `write-split.ts FOLDER`: splits the bug that the test has written.
import { writeBugFolder } from '../../../../../src/results/store/bug-folder.js';
import { bug, folderOf, schedule } from '../../../campaign/bugs/sample-bugs.js';

const folder = folderOf(process.argv[2] as string, [
  bug('a', [schedule(1, []), schedule(3, [])]),
  bug('b', [schedule(2, [])]),
]);
writeBugFolder({ ...folder, history: { system: 'raft', systemOptions: { reads: 'lease' }, nights: [] } });

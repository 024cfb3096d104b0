// Prepares a container. Given a folder, it unpacks the image there. Otherwise it tests whether the supervisor works, and
// prints the result.
import { receiveImage } from '../../guests/image/hand-over.js';
import { examineSupervisor } from '../../guests/linux/doctor.js';

const [folder] = process.argv.slice(2);
if (folder !== undefined) process.exit((await receiveImage(folder)) ? 0 : 1);
const { ok, detail } = await examineSupervisor();
process.stdout.write(`${detail}\n`, () => process.exit(ok ? 0 : 1));

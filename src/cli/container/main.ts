// Runs in a container, and tries the supervisor there.
import { examineSupervisor } from '../../backends/sim/guests/native/doctor.js';

const { ok, detail } = await examineSupervisor();
process.stdout.write(`${detail}\n`, () => process.exit(ok ? 0 : 1));

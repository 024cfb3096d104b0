// The trial command for a container: it tests whether the supervisor works there, and prints the result.
import { examineSupervisor } from '../../backends/sim/guests/native/doctor.js';

const { ok, detail } = await examineSupervisor();
process.stdout.write(`${detail}\n`, () => process.exit(ok ? 0 : 1));

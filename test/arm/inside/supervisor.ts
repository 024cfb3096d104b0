// The tests of the supervisor as they are, and those that only arm64 has.
import '../../unit/guests/linux/supervisor.test.js';
import '../../unit/guests/linux/supervisor.slow.test.js';
import '../../unit/guests/linux/languages.slow.test.js';
import '../../unit/guests/linux/places.slow.test.js';
import '../../unit/guests/linux/machine.test.js';
import './features.js';

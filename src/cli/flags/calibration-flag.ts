import { Option } from 'commander';
import { runsServers } from '../../core/contracts/traits.js';
import { parseDurationMs } from '../../core/kernel/units.js';
import { CALIBRATION_FIELDS, type Calibration } from '../../results/store/calibration.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { type Catalogue, traitsOf } from '../../run/catalogue/catalogue.js';
import { flagName } from '../../run/record/replay-command.js';
import type { Session } from '../session.js';
import { badValueError } from './typed-flags.js';

const EXAMPLE = 'start=40s,restart=20s,election=5s,answer=30ms,rate=800';

/** `--calibration`: a server's timings and rate, given by the user so that the campaign need not measure them. */
export function calibrationFlag(): Option {
  const description = `use these timings instead of measuring the cluster; set some or all, as in ${EXAMPLE} (default: measured)`;
  return new Option('--calibration <figures>', description).argParser(parseCalibration);
}

/** Tells the user if these flags had no effect on any run of the campaign. */
export function noteUnusedServerFlags(
  flags: { readonly calibration?: unknown; readonly nodeClients?: unknown },
  { backends, hunt, plan }: CampaignRecord,
  catalogue: Catalogue,
  session: Session,
): void {
  if (backends.some((name) => runsServers(traitsOf(name, catalogue)))) return;
  const usedTiming = hunt?.timing ?? plan?.needs;
  for (const name of ['calibration', 'nodeClients'] as const) {
    if (name === 'calibration' && usedTiming) continue;
    if (flags[name] !== undefined) session.noteUnused(`--${flagName(name)}`, 'no run used Docker');
  }
}

function parseCalibration(text: string): Calibration {
  const calibration: Calibration = {};
  for (const item of text.split(',')) {
    const [name = '', written = '', ...more] = item.split('=').map((part) => part.trim());
    const figure = Object.hasOwn(CALIBRATION_FIELDS, name) ? CALIBRATION_FIELDS[name] : undefined;
    const value =
      figure === 'rate' ? (/^\d{1,6}$/.test(written) ? Number(written) : undefined) : parseDurationMs(written);
    if (figure === undefined || value === undefined || value < 0 || more.length > 0 || figure in calibration) {
      throw badValueError('calibration', text, `"${item}" is not valid. Set each timing at most once: ${EXAMPLE}.`);
    }
    calibration[figure] = Math.round(value);
  }
  return calibration;
}

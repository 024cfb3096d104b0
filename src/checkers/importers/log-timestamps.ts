const DATED = /^.*\b(\d{4})-(\d\d)-(\d\d)[T\s](\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9}))?/;
const UNDATED = /^.*\b(\d\d):(\d\d):(\d\d)[.,](\d{1,9})/;
const DAY_MS = 24 * 60 * 60 * 1000;

/**
 * Parses the timestamp that a logger writes before each message, into nanoseconds. A log collector may prepend its own
 * timestamp, so the last one is used.
 */
export class TimestampParser {
  private days = 0;
  private lastMs = 0;

  read(front: string): number | undefined {
    const dated = DATED.exec(front);
    if (dated) {
      const [, year, month, day, hour, minute, second, fraction] = dated;
      const days = daysBefore(Number(year), Number(month)) + Number(day);
      return nanoseconds(days * DAY_MS + clock(hour, minute, second), fraction);
    }
    const undated = UNDATED.exec(front);
    if (!undated) return undefined;
    const [, hour, minute, second, fraction] = undated;
    const timeMs = clock(hour, minute, second);
    // A jump back by more than 12 hours means that midnight has passed. A jump forward by as much is a late line from
    // the previous day.
    if (timeMs < this.lastMs - DAY_MS / 2) this.days++;
    else if (timeMs > this.lastMs + DAY_MS / 2 && this.days > 0) this.days--;
    this.lastMs = timeMs;
    return nanoseconds(this.days * DAY_MS + timeMs, fraction);
  }
}

/** Days from 1970 to the first day of a month. */
function daysBefore(year: number, month: number): number {
  // Years are counted from March, so that the leap day is the last day.
  const march = month > 2 ? year : year - 1;
  const months = (month + 9) % 12;
  const leapDays = Math.floor(march / 4) - Math.floor(march / 100) + Math.floor(march / 400);
  return 365 * march + leapDays + Math.floor((153 * months + 2) / 5) - 719_469;
}

function clock(hour = '', minute = '', second = ''): number {
  return ((Number(hour) * 60 + Number(minute)) * 60 + Number(second)) * 1000;
}

function nanoseconds(milliseconds: number, fraction = ''): number {
  return milliseconds * 1e6 + Number(fraction.padEnd(9, '0'));
}

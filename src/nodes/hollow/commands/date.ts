// Works out what `date` prints in the time zone that TZ names.

import type { Scope } from './context.ts';

interface Zone {
  abbreviation: string;
  minutesEast: number;
}

const utc: Zone = { abbreviation: 'UTC', minutesEast: 0 };
const utcName = /^(Etc\/)?UTC$/;
/** As in JST-9. POSIX counts the offset westwards. */
const posixZone = /^(?<name>[A-Za-z]{3,})(?<sign>[-+])?(?<hours>\d\d?)(:(?<minutes>\d\d))?(?<rules>.*)$/;
const gmtOffset = /GMT(?<sign>[-+])(?<hours>\d\d):(?<minutes>\d\d)/;

export function dateOutput(scope: Scope): string {
  const { abbreviation, minutesEast } = zoneOf(scope);
  const local = new Date(scope.now() + minutesEast * 60_000);
  const [weekday, day = '', month, year, time] = local.toUTCString().replace(',', '').split(' ');
  const paddedDay = day.replace(/^0/, ' ');
  return `${weekday} ${month} ${paddedDay} ${time} ${abbreviation} ${year}\n`;
}

function zoneOf(scope: Scope): Zone {
  const setting = scope.envs['TZ'];
  if (!setting || utcName.test(setting)) return utc;

  const { name, rules, ...offset } = posixZone.exec(setting)?.groups ?? {};
  if (name) {
    if (rules) scope.notice(`assumes standard time for "date" with TZ=${setting}`);
    return { abbreviation: name, minutesEast: -toMinutes(offset) };
  }

  // BusyBox and Alpine images have no time zone database.
  const zone = (scope.isBusyBox ? undefined : namedZone(setting, scope.now())) ?? utc;
  scope.notice(`assumes the time zone ${zone.abbreviation} for "date" with TZ=${setting}`);
  return zone;
}

/** Undefined if the zone is unknown. The abbreviation is numeric, because those of Intl differ from tzdata's. */
function namedZone(timeZone: string, now: number): Zone | undefined {
  let formatted: string;
  try {
    formatted = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' }).format(now);
  } catch {
    return undefined;
  }
  const { sign = '+', hours = '00', minutes = '00' } = gmtOffset.exec(formatted)?.groups ?? {};
  return { abbreviation: sign + hours + minutes, minutesEast: toMinutes({ sign, hours, minutes }) };
}

function toMinutes({ sign, hours, minutes = '0' }: Record<string, string>): number {
  const total = Number(hours) * 60 + Number(minutes);
  return sign === '-' ? -total : total;
}

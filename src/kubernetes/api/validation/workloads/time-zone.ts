// Time zone names that Go's time.LoadLocation accepts: exact IANA names.

const validPart = /^[A-Za-z.\-_0-9+]{1,14}$/;

/** The parts of IANA names that are not capitalized words, by their lower-case form. */
const irregularParts = new Map(
  `ACT BajaNorte BajaSur CET ComodRivadavia CST6CDT Dar_es_Salaam DeNoronha DumontDUrville EasterIsland EET EST EST5EDT
  Etc GB GB-Eire GMT HST Isle_of_Man Knox_IN LHI McMurdo MET MST MST7MDT NSW NZ NZ-CHAT Port-au-Prince Port_of_Spain PRC
  PST8PDT ROC ROK UCT US UTC W-SU WET Yap`
    .split(/\s+/)
    .map((part) => [part.toLowerCase(), part]),
);
/** Three letters alone do not match: Intl has abbreviations such as PST, which IANA lacks. */
const regularPart = /^(?=.{4})([A-Z][a-z]+([_-][A-Z][a-z]+)*|GMT[+-]?\d+)$/;
const onlyInIntl = ['ACT', 'US/Pacific-New', 'Canada/East-Saskatchewan'];

/** Whether Intl can compute times in the zone. It ignores case, and also accepts offsets and legacy aliases. */
export function isSupportedTimeZone(timeZone: string): boolean {
  try {
    if (timeZone !== 'UTC') new Intl.DateTimeFormat('en-US', { timeZone });
    return true;
  } catch {
    return false;
  }
}

function isSpelledAsInIana(part: string): boolean {
  const irregular = irregularParts.get(part.toLowerCase());
  return irregular ? part === irregular : regularPart.test(part);
}

export const isKnownTimeZone = (name: string): boolean =>
  name === 'Local' ||
  (name.split('/').every(isSpelledAsInIana) && !onlyInIntl.includes(name) && isSupportedTimeZone(name));

/** Validates a CronJob's timeZone. */
export function timeZoneErrors(name: string): string[] {
  if (name === '') return ['timeZone must be nil or non-empty string'];
  const unknown = `unknown time zone ${name}`;
  for (const part of name.split('/'))
    if (part === '.' || part === '..' || part.startsWith('-') || !validPart.test(part)) return [unknown];
  const errors: string[] = [];
  if (name.toLowerCase() === 'local')
    errors.push('timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones');
  if (!isKnownTimeZone(name)) errors.push(unknown);
  return errors;
}

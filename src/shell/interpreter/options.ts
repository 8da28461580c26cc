// The options of `set` and `shopt` that the interpreter implements.

/** The options of `set`, with their letters, in the order of `$-`. */
export const setOptions = {
  allexport: 'a',
  errexit: 'e',
  noglob: 'f',
  hashall: 'h',
  nounset: 'u',
  xtrace: 'x',
  braceexpand: 'B',
  noclobber: 'C',
  errtrace: 'E',
  pipefail: '',
};

export const shoptOptions = [
  'dotglob',
  'expand_aliases',
  'extglob',
  'failglob',
  'globstar',
  'inherit_errexit',
  'lastpipe',
  'nocaseglob',
  'nocasematch',
  'nullglob',
  'patsub_replacement',
  'xpg_echo',
] as const;

export type Option = keyof typeof setOptions | (typeof shoptOptions)[number];
export type Options = Partial<Record<Option, boolean>>;

export const defaultOptions: Options = { hashall: true, braceexpand: true, patsub_replacement: true };

export const optionLetters = (options: Options): string =>
  Object.entries(setOptions)
    .map(([name, letter]) => (options[name as Option] ? letter : ''))
    .join('');

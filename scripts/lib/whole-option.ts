// Numbers on the command lines of our own tools.

/**
 * The value of --name=N in `args`, or `otherwise` if absent. Throws unless it is an integer of at least `least`, since
 * a check with no cases would pass.
 */
export function wholeOption(args: readonly string[], name: string, otherwise: number, least = 1): number {
  const given = args.find((each) => each === `--${name}` || each.startsWith(`--${name}=`));
  if (given === undefined) return otherwise;
  const text = given.slice(name.length + 3);
  if (!/^\d{1,15}$/.test(text) || Number(text) < least)
    throw new Error(`--${name}=N must be a whole number of at least ${least}, not "${text}"`);
  return Number(text);
}

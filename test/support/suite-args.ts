// The arguments of a suite of playwright.suites.config.ts.

export const args: string[] = process.env.SUITE_ARGS?.match(/\S+/g) ?? [];

/** The arguments that are not flags. */
export const words = args.filter((arg) => !arg.startsWith('--'));

export const matchesWords = (name: string): boolean => words.length === 0 || words.some((word) => name.includes(word));

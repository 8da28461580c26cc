// The JSONPath subset for printer columns, scale and selectable fields: .a, ['b/c'], [0], [*], [?(@.type=="Ready")].

type Step = (value: unknown) => unknown[];

type Captures = Record<string, string | undefined>;

const allItems: Step = (value) => (Array.isArray(value) ? value : []);

function fieldStep({ escapedName = '' }: Captures): Step {
  const name = escapedName.replace(/\\(.)/g, '$1');
  return (value) => {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return [];
    return [(value as Record<string, unknown>)[name]];
  };
}

function indexStep({ digits }: Captures): Step {
  const index = Number(digits);
  return (value) => allItems(value).slice(index, index + 1);
}

function filterStep({ path, expected }: Captures): Step {
  const select = jsonPath(`.${path}`);
  const matches = (item: unknown) => String(select?.(item)[0]) === expected;
  return (value) => allItems(value).filter(matches);
}

const stepKinds: { pattern: RegExp; compile: (captures: Captures) => Step }[] = [
  // .a
  { pattern: /^\.(?<escapedName>(?:[^.[\]\\]|\\.)+)/, compile: fieldStep },
  // ['b/c']
  { pattern: /^\[['"](?<escapedName>[^'"]+)['"]\]/, compile: fieldStep },
  // [0]
  { pattern: /^\[(?<digits>\d+)\]/, compile: indexStep },
  // [*]
  { pattern: /^\[\*\]/, compile: () => allItems },
  // [?(@.type=="Ready")]
  { pattern: /^\[\?\(@\.(?<path>[\w.-]+)\s*==\s*["'](?<expected>[^"']*)["']\)\]/, compile: filterStep },
];

function parseFirstStep(text: string): { step: Step; rest: string } | undefined {
  for (const { pattern, compile } of stepKinds) {
    const match = pattern.exec(text);
    if (match) return { step: compile(match.groups ?? {}), rest: text.slice(match[0].length) };
  }
  return undefined;
}

/** Compiles a path into a function that returns its matches. Undefined if the syntax is unsupported. */
export function jsonPath(text: string): ((value: unknown) => unknown[]) | undefined {
  const steps: Step[] = [];
  // The surrounding braces and the leading "$" are optional.
  let rest = text.replace(/^\{?\$?/, '').replace(/\}$/, '');
  while (rest !== '') {
    const parsed = parseFirstStep(rest);
    if (!parsed) return undefined;
    steps.push(parsed.step);
    rest = parsed.rest;
  }
  return (value) => steps.reduce<unknown[]>((values, step) => values.flatMap(step), [value]);
}

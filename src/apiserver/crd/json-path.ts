// The JSONPath subset for printer columns, scale and selectable fields: .a, ['b/c'], [0], [*], [?(@.type=="Ready")].

type Step = (value: unknown) => unknown[];

const field =
  (name: string): Step =>
  (value) =>
    typeof value === 'object' && value !== null && Object.hasOwn(value, name)
      ? [(value as Record<string, unknown>)[name]]
      : [];

const escapedField = (match: RegExpExecArray) => field((match[1] as string).replace(/\\(.)/g, '$1'));

// The syntax and implementation of each kind of step.
const forms: [RegExp, (match: RegExpExecArray) => Step][] = [
  [/^\.((?:[^.[\]\\]|\\.)+)/, escapedField],
  [/^\[['"]([^'"]+)['"]\]/, escapedField],
  [
    /^\[(\d+)\]/,
    (match) => (value) => (Array.isArray(value) && Number(match[1]) < value.length ? [value[Number(match[1])]] : []),
  ],
  [/^\[\*\]/, () => (value) => (Array.isArray(value) ? value : [])],
  [
    /^\[\?\(@\.([\w.-]+)\s*==\s*["']([^"']*)["']\)\]/,
    (match) => {
      const inner = jsonPath(`.${match[1]}`);
      return (value) => (Array.isArray(value) ? value.filter((item) => String(inner?.(item)[0]) === match[2]) : []);
    },
  ],
];

/** Compiles a path into a function that returns its matches. Undefined if the syntax is unsupported. */
export function jsonPath(text: string): ((value: unknown) => unknown[]) | undefined {
  const steps: Step[] = [];
  let rest = text.replace(/^\{?\$?/, '').replace(/\}$/, '');
  while (rest !== '') {
    let length = 0;
    for (const [pattern, make] of forms) {
      const match = pattern.exec(rest);
      if (!match) continue;
      steps.push(make(match));
      length = match[0].length;
      break;
    }
    if (length === 0) return undefined;
    rest = rest.slice(length);
  }
  return (value) => steps.reduce<unknown[]>((values, step) => values.flatMap(step), [value]);
}

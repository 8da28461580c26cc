// The causes in a container's environment variables. No detail holds a value that may be secret.

import type { SourceLine } from '../../../kubernetes/cri/inspection.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, type Fix, formatList, joinSentences } from '../../explanation.ts';
import { placeOf } from './traceback.ts';
import type { Variable } from './view.ts';
import { byPlatform, type OnPlatform, outsidePod, shownBy } from './wording.ts';

type InVariable = OnPlatform & Pick<Variable, 'name' | 'from' | 'origin'>;
type Place = Omit<SourceLine, 'text'>;

/** The location and details of a cause in a variable. */
export const inVariable = (on: OnPlatform, { name, from, origin, field }: Variable, ...related: Variable[]) => ({
  ...shownBy(on, field, ...related.map((each) => each.field)),
  name,
  from,
  origin,
});

const describe = ({ name, origin }: InVariable) => `variable ${name}, from ${origin}`;

/** Advice, if there is any, followed by where to make the change. */
function change(c: InVariable, advice?: string): Fix {
  if (c.from === 'ConfigMap' || c.from === 'Secret')
    return outsidePod(joinSentences(advice, `Correct ${c.origin}, then restart the pod.`));
  const place = byPlatform(c, {
    kubernetes: "in the container's env",
    docker: 'with -e or --env-file, in a new container',
    compose: "in the service's `environment` or `env_file`",
  });
  return { text: joinSentences(advice, `${c.from === 'image' ? 'Override' : 'Correct'} it ${place}.`) };
}

const defect = (c: InVariable, problem: string, advice?: string) => ({
  text: `The ${describe(c)}, ${problem}.`,
  advice: change(c, advice),
});

export const variableCauses = defineCauses({
  variableIsEmpty: (c: InVariable) => defect(c, 'is empty'),
  variableEndsWithNewline: (c: InVariable) =>
    defect(c, 'ends with a newline', c.from === 'Secret' ? 'Encode a value with `echo -n`, or use stringData.' : ''),
  variableHasOuterSpace: (c: InVariable) => defect(c, 'begins or ends with white space'),
  variableIncludesQuotes: (c: InVariable) =>
    defect(c, 'includes its quotes', 'Remove the quotes: only a shell would do that for you.'),
  variableIsBase64: (c: InVariable) =>
    c.from === 'Secret'
      ? defect(c, 'is base64-encoded twice', 'Give stringData and --from-literal the plain value.')
      : defect(c, 'is base64, which nothing decodes', 'Use the plain value.'),
  /** `written` is undefined if it is part of a Secret. */
  referenceNotExpanded(c: InVariable & { written: string | undefined }) {
    const rule = byPlatform(c, {
      kubernetes:
        'Kubernetes expands only $(NAME), only in env, command and args, and only if NAME is defined earlier.',
      docker: 'Docker passes a value on as it is, so write it out.',
    });
    return defect(
      c,
      `contains ${c.written ? code(c.written) : 'a reference to a variable'}, which is not expanded`,
      rule,
    );
  },
  referenceBeforeDefinition: ({ name, used, isDefined }: InVariable & { used: string; isDefined: boolean }) => ({
    text: `${code(`$(${used})`)} in the variable ${name} is not expanded, because ${used} is ${isDefined ? 'defined after it' : 'not defined earlier'} in env.`,
    advice: isDefined ? `Move ${used} above ${name}.` : `Define ${used} first, or correct the name.`,
  }),
  serviceLinkIsRead: ({ name, origin, url }: InVariable & { url: string }) => ({
    text: `The program reads ${name}, which Kubernetes sets to the URL ${url} for ${origin}.`,
    advice: 'Set the variable yourself, or set enableServiceLinks: false.',
  }),
  /** `mayNameAbsentThing`: the value may be right, and what it names missing. */
  valueRejected: (c: InVariable & { mayNameAbsentThing: boolean }) => ({
    text: `That value is in the ${describe(c)}.`,
    advice: c.mayNameAbsentThing ? undefined : change(c),
  }),

  variableNotDefined(c: OnPlatform & { name: string; similar?: string | undefined }) {
    const { name, similar } = c;
    const text = `${byPlatform(c, { kubernetes: 'Its env and envFrom', docker: "The container's settings" })} do not define ${name}.`;
    if (similar) {
      const advice = `Define ${name}, or rename ${similar} if it was meant.`;
      return { text: `${text} They define ${code(similar)}, but names must match exactly, including case.`, advice };
    }
    const place = byPlatform(c, {
      kubernetes: 'in env',
      docker: 'with -e or --env-file',
      compose: "in the service's `environment` or `env_file`; .env only fills in the Compose file",
    });
    return { text, advice: `Define it ${place}.` };
  },
  programReadsVariable: ({ name, place }: { name: string; place: Place }) =>
    `The program reads ${name} in ${placeOf(place)}.`,

  addressFromDefault: ({ name, place }: { name: string; place: Place }) =>
    `That address is the default for ${name} in ${placeOf(place)}.`,
  addressFromVariable: (c: InVariable) => `The address is in the ${describe(c)}.`,
  addressVariableIgnored: ({ name }: InVariable) => ({
    text: `The variable ${name} names a server with that port, but this connection did not use it.`,
    advice:
      'Check how the value is passed to the client. Many libraries ignore an unknown option and default to localhost.',
  }),
  passwordsDiffer(c: InVariable & { server: string; serverVariables: string[] }) {
    const server = byPlatform(c, { kubernetes: `pod ${c.server}`, docker: `container ${code(c.server)}` });
    return {
      text: `The password in the ${describe(c)}, differs from ${formatList(c.serverVariables)} of the ${server}.`,
      advice: 'Give the client the password that the database was created with.',
    };
  },
});

// What analyzers report: causes whose words also have the code, and any headline, that `istioctl analyze` prints.

import { splitKind } from '../../../base/lib/qualified-kind.ts';
import { type Cause, type Words, wordsOf } from '../../causes/cause.ts';
import { describeCause } from '../../causes/render.ts';
import { type KubeObject, keyOf } from '../../cluster-reader.ts';
import { argsAt } from '../../diagnose/network/observations.ts';
import type { Fix, ObjectKey } from '../../explanation.ts';
import { field, locatedAt, type Observation } from '../../observation.ts';

export const levels = ['Error', 'Warning', 'Info'] as const;

/** IST codes and their levels are upstream's. DRY codes are checks that upstream lacks. Unlisted ones are warnings. */
const errorCodes = [
  'IST0001',
  'IST0101',
  'IST0106',
  'IST0109',
  'IST0112',
  'IST0161',
  'IST0173',
  'DRY0101',
  'DRY0104',
  'DRY0105',
];
const infoCodes = ['IST0102', 'IST0131'];

function levelOf(code: string): (typeof levels)[number] {
  if (errorCodes.includes(code)) return 'Error';
  return infoCodes.includes(code) ? 'Info' : 'Warning';
}

export interface Reported {
  object: ObjectKey;
  /** It makes requests fail, so the object is stuck. */
  blocking?: boolean;
  /** Other objects whose diagnoses mention it. */
  related?: ObjectKey[];
}

export type Message = Cause & Reported;
export type Messages = Generator<Message>;

interface MessageWords extends Words {
  code: `${'IST' | 'DRY'}0${number}`;
  /** Upstream's wording, which istioctl prints before `text`. */
  headline?: string;
  /** An inference, which only istioctl prints. It starts in lower case. */
  likelyCause?: string;
}

export type MessageTable = Record<string, (cause: never) => MessageWords>;

export function describeMessage(message: Message) {
  const { code, headline, likelyCause } = wordsOf(message) as MessageWords;
  const { text, fix } = describeCause(message);
  const fullText = likelyCause ? `${text} Likely cause: ${likelyCause}` : text;
  return { code, level: levelOf(code), headline, text: fullText, fix };
}

/** The field of an object at a path such as "spec.http[0].route". */
export function fieldAt(object: KubeObject, path = 'spec') {
  let value: unknown = object;
  for (const name of path.match(/\w+/g) ?? []) value = Object(value)[name];
  return field(object, path, value);
}

export const at = (object: KubeObject, path?: string, ...more: Observation[]) =>
  locatedAt(fieldAt(object, path), ...more);

export const keysOf = (...objects: (KubeObject | undefined)[]): ObjectKey[] =>
  objects.filter((each) => each !== undefined).map((each) => keyOf(each));

export function fullName(object: KubeObject | Omit<ObjectKey, 'kind'>): string {
  const { namespace, name } = 'metadata' in object ? object.metadata : object;
  return namespace ? `${namespace}/${name}` : name;
}

export const titleOf = (key: ObjectKey): string => `${splitKind(key.kind).kind} ${fullName(key)}`;

export function editAdvice(object: ObjectKey, text: string): Fix {
  const { kind } = splitKind(object.kind);
  // Gateway API has a Gateway too.
  const resource = kind === 'Gateway' ? object.kind : kind;
  return { text, command: `kubectl edit ${resource.toLowerCase()} ${argsAt(object)}` };
}

// Finds the fields that an admission plugin's message is about. These messages carry no field paths.

import { tryParseQuantity } from '../../api/quantity.ts';
import type { FieldPath } from '../manifest.ts';
import { childrenAt, errorAt, type Field, type Finding, fieldsAt, isCollection, keyOf, valueAt } from './finding.ts';

const containersOf = (pod: unknown) =>
  ['initContainers', 'containers'].flatMap((list) => childrenAt(pod, ['spec', list]));
const named = (items: Field[], names: string[]) =>
  items.filter(({ value }) => names.includes(valueAt(value, ['name']) as string));
const quotedIn = (text: string) => [...text.matchAll(/"([^"]*)"/g)].map(([, value = '']) => value);

/** `detail` is like `container "web" must not set securityContext.privileged=true`. */
function violatingFields(pod: unknown, reason: string, detail: string): FieldPath[] {
  if (reason === 'host namespaces') return (detail.match(/host\w+/g) ?? []).map((key) => ['spec', key]);
  if (reason.includes('sysctls'))
    return named(childrenAt(pod, ['spec', 'securityContext', 'sysctls']), detail.split(', ')).map(({ path }) => path);
  const [subject = '', rule = ''] = detail.split(/ (?:must|uses?|set forbidden) /);
  if (subject.startsWith('volume'))
    return named(childrenAt(pod, ['spec', 'volumes']), quotedIn(subject)).flatMap(({ path }) =>
      childrenAt(pod, path)
        .map((child) => child.path)
        .filter((child) => keyOf(child) !== 'name'),
    );
  const owners = named(containersOf(pod), quotedIn(subject)).map(({ path }) => path);
  if (/^pod( and|$)/.test(subject)) owners.push(['spec']);
  const hostKey = /\bhost(Port)?(?=s?$)/.exec(reason)?.[0];
  if (hostKey)
    return owners
      .flatMap((owner) => fieldsAt(pod, owner).map(({ path }) => path))
      .filter((path) => path.at(-1) === hostKey);
  const field =
    /securityContext\.([\w.]+)/.exec(rule)?.[1] ?? (/AppArmor/.test(rule) ? 'appArmorProfile.type' : 'runAsUser');
  return owners.flatMap((owner) => {
    const path = [...owner, 'securityContext', ...field.split('.')];
    const items = childrenAt(pod, path).filter(({ value }) => quotedIn(rule).includes(value as string));
    return items.length > 0 ? items.map((item) => item.path) : [path];
  });
}

function podSecurity(pod: unknown, message: string): Finding[] {
  const [, level, violations = ''] = /violates? (PodSecurity "[^"]*"): (.*)/.exec(message) ?? [];
  return [...violations.matchAll(/(?:^|, )([^(]+) \(([^)]*)\)/g)].flatMap(([, reason = '', details = '']) =>
    details.split(/; (?=container)/).flatMap((detail) => {
      const paths = violatingFields(pod, reason, detail);
      return (paths.length > 0 ? paths : [['spec']]).map((path) =>
        errorAt(path, `Violates ${level}: ${reason} (${detail})`),
      );
    }),
  );
}

/**
 * The amount of a resource, such as `limits.cpu`, in each container or in a PVC. A missing request defaults to the
 * limit.
 */
function amounts(object: unknown, resource: string, containers = containersOf(object)): Field[] {
  const [, bound = 'requests', name = ''] = /^(?:(?:.*\/)?(requests|limits)\.)?(.*)/.exec(resource) ?? [];
  return (containers.length > 0 ? containers : [{ path: ['spec'] }]).map((owner) => {
    const at = (key: string) => [...owner.path, 'resources', key, name];
    const path = [at(bound), at('limits')].find((each) => valueAt(object, each) !== undefined) ?? at(bound);
    return { path, value: valueAt(object, path) };
  });
}

const nanosOf = (value: unknown) => (isCollection(value) ? undefined : tryParseQuantity(String(value))?.nanos);

function limitRange(object: unknown, message: string): Finding[] {
  const violation = /(?:m\w+mum (\S+) usage|([^\s[]+) max limit to request ratio) per \w+ is \S+ +([^,\]]*)/g;
  return [...message.matchAll(violation)].flatMap(([text, bounded, ratio, actual = '']) => {
    const all = amounts(object, `${actual.includes('request') ? 'requests' : 'limits'}.${bounded ?? ratio}`);
    const amount = nanosOf(actual.split(' ').at(-1));
    const exact = all.filter(({ value }) => nanosOf(value) === amount);
    return (exact.length > 0 ? exact : all).map(({ path }) => errorAt(path, `LimitRange: ${text}`));
  });
}

function quota(object: unknown, message: string): Finding[] {
  const unspecified = /^failed quota: .*must specify (.*)/.exec(message)?.[1]?.split('; ') ?? [];
  const exceeded = /^exceeded quota: .*requested: (\S+),/.exec(message)?.[1]?.split(',') ?? [];
  const fields = [
    ...unspecified.flatMap((part) => {
      const [resource = '', names = ''] = part.split(' for: ');
      return amounts(object, resource, named(containersOf(object), names.split(',')));
    }),
    ...exceeded.flatMap((part) => amounts(object, part.replace(/=.*/, ''))).filter(({ value }) => value !== undefined),
  ];
  return fields.map(({ path }) => errorAt(path, message));
}

const fixedFields: [RegExp, FieldPath][] = [
  [/requested: \S*services\./, ['spec', 'type']],
  [/can be (resized|expanded)/, ['spec', 'resources', 'requests', 'storage']],
  [/the object has been modified/, ['metadata', 'resourceVersion']],
  [/\bUID\b/, ['metadata', 'uid']],
  [/value of priority/, ['spec', 'priority']],
  [/marked as default/, ['globalDefault']],
  [/namespace of the provided object/, ['metadata', 'namespace']],
];

/** A message about the object as a whole is placed at its kind. */
export function locateAdmissionError(object: unknown, fullMessage: string): Finding[] {
  const message = fullMessage.replace(/^\S+ (".*?" )?is forbidden: /, '');
  const findings = [podSecurity, limitRange, quota].flatMap((locate) => locate(object, message));
  if (findings.length > 0) return findings;
  return [errorAt(fixedFields.find(([pattern]) => pattern.test(message))?.[1] ?? ['kind'], message)];
}

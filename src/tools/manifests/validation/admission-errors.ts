// Finds the fields that an admission plugin's message is about. These messages carry no field paths.

import { tryParseQuantity } from '../../../kubernetes/api/quantity.ts';
import type { FieldPath } from '../manifest.ts';
import { childrenAt, errorAt, type Field, type Finding, fieldsAt, isCollection, keyOf, valueAt } from './finding.ts';

const containersOf = (pod: unknown) =>
  ['initContainers', 'containers'].flatMap((list) => childrenAt(pod, ['spec', list]));
const named = (items: Field[], names: string[]) =>
  items.filter(({ value }) => names.includes(valueAt(value, ['name']) as string));
const quotedIn = (text: string) => [...text.matchAll(/"([^"]*)"/g)].map(([, value = '']) => value);
const pathsOf = (fields: Field[]) => fields.map(({ path }) => path);

const podSecurityMessage = /violates? (?<level>PodSecurity "[^"]*"): (?<violations>.*)/;
const podSecurityViolation = /(?:^|, )(?<reason>[^(]+) \((?<details>[^)]*)\)/g;
const verbAfterSubject = / (?:must|uses?|set forbidden) /;
/** "host" or "hostPort" at the end of a reason, where it may be in the plural. */
const trailingHostField = /\bhost(Port)?(?=s?$)/;
const resourceName = /^(?:(?:.*\/)?(?<bound>requests|limits)\.)?(?<name>.*)/;
const limitRangeViolation =
  /(?:m\w+mum (?<bounded>\S+) usage|(?<ratio>[^\s[]+) max limit to request ratio) per \w+ is \S+ +(?<actual>[^,\]]*)/g;

/** `detail` is like `container "web" must not set securityContext.privileged=true`. */
function violatingFields(pod: unknown, reason: string, detail: string): FieldPath[] {
  if (reason === 'host namespaces') return (detail.match(/host\w+/g) ?? []).map((key) => ['spec', key]);
  if (reason.includes('sysctls')) {
    const sysctls = childrenAt(pod, ['spec', 'securityContext', 'sysctls']);
    return pathsOf(named(sysctls, detail.split(', ')));
  }

  const [subject = '', rule = ''] = detail.split(verbAfterSubject);
  if (subject.startsWith('volume')) {
    const volumes = named(childrenAt(pod, ['spec', 'volumes']), quotedIn(subject));
    const fields = volumes.flatMap(({ path }) => childrenAt(pod, path));
    return pathsOf(fields).filter((path) => keyOf(path) !== 'name');
  }

  const owners = pathsOf(named(containersOf(pod), quotedIn(subject)));
  if (/^pod( and|$)/.test(subject)) owners.push(['spec']);
  const hostKey = trailingHostField.exec(reason)?.[0];
  if (hostKey) {
    const fields = owners.flatMap((owner) => fieldsAt(pod, owner));
    return pathsOf(fields).filter((path) => path.at(-1) === hostKey);
  }

  const impliedField = rule.includes('AppArmor') ? 'appArmorProfile.type' : 'runAsUser';
  const field = /securityContext\.([\w.]+)/.exec(rule)?.[1] ?? impliedField;
  return owners.flatMap((owner) => {
    const path = [...owner, 'securityContext', ...field.split('.')];
    const items = childrenAt(pod, path).filter(({ value }) => quotedIn(rule).includes(value as string));
    return items.length > 0 ? pathsOf(items) : [path];
  });
}

function podSecurity(pod: unknown, message: string): Finding[] {
  const { level, violations = '' } = podSecurityMessage.exec(message)?.groups ?? {};
  const findings: Finding[] = [];
  for (const violation of violations.matchAll(podSecurityViolation)) {
    const { reason = '', details = '' } = violation.groups ?? {};
    for (const detail of details.split(/; (?=container)/)) {
      const paths = violatingFields(pod, reason, detail);
      if (paths.length === 0) paths.push(['spec']);
      for (const path of paths) findings.push(errorAt(path, `Violates ${level}: ${reason} (${detail})`));
    }
  }
  return findings;
}

/**
 * The amount of a resource, such as `limits.cpu`, in each container or in a PVC. A missing request defaults to the
 * limit.
 */
function amounts(object: unknown, resource: string, containers = containersOf(object)): Field[] {
  const { bound = 'requests', name = '' } = resourceName.exec(resource)?.groups ?? {};
  const owners = containers.length > 0 ? pathsOf(containers) : [['spec']];
  return owners.map((owner) => {
    const at = (key: string) => [...owner, 'resources', key, name];
    const path = [at(bound), at('limits')].find((each) => valueAt(object, each) !== undefined) ?? at(bound);
    return { path, value: valueAt(object, path) };
  });
}

const nanosOf = (value: unknown) => (isCollection(value) ? undefined : tryParseQuantity(String(value))?.nanos);

function limitRange(object: unknown, message: string): Finding[] {
  return [...message.matchAll(limitRangeViolation)].flatMap((violation) => {
    const { bounded, ratio, actual = '' } = violation.groups ?? {};
    const bound = actual.includes('request') ? 'requests' : 'limits';
    const all = amounts(object, `${bound}.${bounded ?? ratio}`);
    const amount = nanosOf(actual.split(' ').at(-1));
    const exact = all.filter(({ value }) => nanosOf(value) === amount);
    const fields = exact.length > 0 ? exact : all;
    return fields.map(({ path }) => errorAt(path, `LimitRange: ${violation[0]}`));
  });
}

function quota(object: unknown, message: string): Finding[] {
  const unspecified = /^failed quota: .*must specify (.*)/.exec(message)?.[1]?.split('; ') ?? [];
  const exceeded = /^exceeded quota: .*requested: (\S+),/.exec(message)?.[1]?.split(',') ?? [];
  const fields: Field[] = [];
  for (const part of unspecified) {
    const [resource = '', names = ''] = part.split(' for: ');
    const containers = named(containersOf(object), names.split(','));
    fields.push(...amounts(object, resource, containers));
  }
  for (const part of exceeded) {
    const [resource = ''] = part.split('=');
    fields.push(...amounts(object, resource).filter(({ value }) => value !== undefined));
  }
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

const forbiddenPrefix = /^\S+ (".*?" )?is forbidden: /;

/** A message about the object as a whole is placed at its kind. */
export function locateAdmissionError(object: unknown, fullMessage: string): Finding[] {
  const message = fullMessage.replace(forbiddenPrefix, '');
  const findings = [podSecurity, limitRange, quota].flatMap((locate) => locate(object, message));
  if (findings.length > 0) return findings;
  for (const [pattern, path] of fixedFields) {
    if (pattern.test(message)) return [errorAt(path, message)];
  }
  return [errorAt(['kind'], message)];
}

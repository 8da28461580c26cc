// The keys of Knative's ConfigMaps that have an effect, each with its default and its parser.

import { parseDuration } from '../../../base/lib/go-duration.ts';
import { isDns1123Label, isDns1123Subdomain } from '../../../kubernetes/api/names.ts';
import { canonicalQuantity } from '../../../kubernetes/api/quantity.ts';
import { ingressClass } from '../api/names.ts';
import { imageOf } from '../images.ts';
import { expandTemplate } from './template.ts';

export interface Setting<T = unknown> {
  fallback: string;
  /** Throws if the text is invalid. */
  parse(text: string): T;
}

const setting =
  <T>(parse: (text: string) => T) =>
  (fallback: string): Setting<T> => ({ fallback, parse });

function reject(message: string): never {
  throw new Error(message);
}

const text = setting((value) => value || reject('must not be empty'));
const count = setting((value) =>
  /^\d{1,9}$/.test(value) ? Number(value) : reject(`"${value}" is not a non-negative integer`),
);
const quantity = setting((value) => value && canonicalQuantity(value));
const milliseconds = setting((value) => {
  const duration = parseDuration(value) ?? reject(`time: invalid duration "${value}"`);
  return duration < 0 ? reject('must not be negative') : duration;
});

const choice = <T>(values: Record<string, T>) =>
  setting((value) => {
    const found = Object.entries(values).find(([name]) => name === value.toLowerCase());
    return found ? found[1] : reject(`"${value}" is not one of ${Object.keys(values).join(', ')}`);
  });
const boolean = choice({ true: true, false: false });
const flag = choice({ enabled: true, allowed: true, disabled: false });

const orDisabled = ({ fallback, parse }: Setting<number>) =>
  setting((value) => (value === 'disabled' ? undefined : parse(value)))(fallback);

/** A template must yield a valid name when each of its fields is one. */
const template = (check: (name: string) => string[], ...fields: string[]) =>
  setting((value) => {
    const sampleName = 'a';
    const sampleFields = Object.fromEntries(fields.map((field) => [field, sampleName]));
    const [problem] = check(expandTemplate(value, sampleFields, () => sampleName));
    return problem ? reject(problem) : value;
  });
const containerName = template(isDns1123Label, 'Name', 'Namespace');

export const settings = {
  defaults: {
    'revision-timeout-seconds': count('300'),
    'max-revision-timeout-seconds': count('600'),
    'revision-response-start-timeout-seconds': count('0'),
    'revision-idle-timeout-seconds': count('0'),
    'revision-cpu-request': quantity(''),
    'revision-memory-request': quantity(''),
    'revision-ephemeral-storage-request': quantity(''),
    'revision-cpu-limit': quantity(''),
    'revision-memory-limit': quantity(''),
    'revision-ephemeral-storage-limit': quantity(''),
    'container-name-template': containerName('user-container'),
    'init-container-name-template': containerName('init-container'),
    'container-concurrency': count('0'),
    'container-concurrency-max-limit': count('1000'),
    'allow-container-concurrency-zero': boolean('true'),
    'enable-service-links': choice({ true: true, false: false, default: undefined })('false'),
  },
  deployment: {
    'queue-sidecar-image': text(imageOf('queue')),
    'registries-skipping-tag-resolving': setting((value) => value)('kind.local,ko.local,dev.local'),
    'progress-deadline': milliseconds('600s'),
    'queue-sidecar-cpu-request': quantity('25m'),
    'queue-sidecar-memory-request': quantity(''),
    'queue-sidecar-ephemeral-storage-request': quantity(''),
    'queue-sidecar-cpu-limit': quantity(''),
    'queue-sidecar-memory-limit': quantity(''),
    'queue-sidecar-ephemeral-storage-limit': quantity(''),
  },
  features: {
    'multi-container': flag('enabled'),
    'multi-container-probing': flag('disabled'),
    'tag-header-based-routing': flag('disabled'),
    'kubernetes.containerspec-addcapabilities': flag('disabled'),
    'kubernetes.podspec-affinity': flag('disabled'),
    'kubernetes.podspec-dnsconfig': flag('disabled'),
    'kubernetes.podspec-dnspolicy': flag('disabled'),
    'kubernetes.podspec-fieldref': flag('disabled'),
    'kubernetes.podspec-hostaliases': flag('disabled'),
    'kubernetes.podspec-hostipc': flag('disabled'),
    'kubernetes.podspec-hostnetwork': flag('disabled'),
    'kubernetes.podspec-hostpid': flag('disabled'),
    'kubernetes.podspec-init-containers': flag('disabled'),
    'kubernetes.podspec-nodeselector': flag('disabled'),
    'kubernetes.podspec-persistent-volume-claim': flag('disabled'),
    'kubernetes.podspec-persistent-volume-write': flag('disabled'),
    'kubernetes.podspec-priorityclassname': flag('disabled'),
    'kubernetes.podspec-runtimeclassname': flag('disabled'),
    'kubernetes.podspec-schedulername': flag('disabled'),
    'kubernetes.podspec-securitycontext': flag('disabled'),
    'kubernetes.podspec-shareprocessnamespace': flag('disabled'),
    'kubernetes.podspec-tolerations': flag('disabled'),
    'kubernetes.podspec-topologyspreadconstraints': flag('disabled'),
    'kubernetes.podspec-volumes-csi': flag('disabled'),
    'kubernetes.podspec-volumes-emptydir': flag('enabled'),
    'kubernetes.podspec-volumes-hostpath': flag('disabled'),
    'kubernetes.podspec-volumes-image': flag('disabled'),
    'kubernetes.podspec-volumes-mount-propagation': flag('disabled'),
  },
  gc: {
    'retain-since-create-time': orDisabled(milliseconds('48h')),
    'retain-since-last-active-time': orDisabled(milliseconds('15h')),
    'min-non-active-revisions': count('20'),
    'max-non-active-revisions': orDisabled(count('1000')),
  },
  network: {
    'ingress-class': text(ingressClass),
    'domain-template': template(
      isDns1123Subdomain,
      'Name',
      'Namespace',
      'Domain',
    )('{{.Name}}.{{.Namespace}}.{{.Domain}}'),
    'tag-template': template(isDns1123Label, 'Name', 'Tag')('{{.Tag}}-{{.Name}}'),
    'autocreate-cluster-domain-claims': boolean('false'),
    'default-external-scheme': choice({ http: 'http', https: 'https' })('http'),
    'http-protocol': choice({ enabled: 'enabled', redirected: 'redirected' })('enabled'),
  },
};

export type Feature = keyof typeof settings.features;

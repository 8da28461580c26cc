// Assertions about the bookshop, the application of the checkpoints. Inside `goal`, they combine with those of the
// exam tasks: the first one that fails ends the check, and its message states what was found.

import type {
  Container,
  LabelSelector,
  Pod,
  PodSpec,
  PodTemplateSpec,
} from '../../src/kubernetes/api/generated/types.ts';
import { formatLabels } from '../../src/kubernetes/api/selection/labels.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { commandLine, isWellSplit } from './command.ts';
import { criterion, must, read, rolledOut } from './criteria.ts';
import { forwards, selectsNewPods, selectsOnly } from './network.ts';
import { podOutside } from './network-policy.ts';
import { isHollow } from './queries.ts';

const components = {
  storefront: { image: 'nginx', port: 80 },
  catalog: { image: 'httpd', port: 80 },
  cart: { image: 'redis', port: 6379 },
};

type Component = keyof typeof components;

const optionOrConfigFile = /^(-|\S+\.conf\b)/;
/** The keys of labels that Kubernetes adds to a pod. */
const systemLabel = /^controller-revision-hash$|kubernetes\.io\//;

/** A check that passes unless an assertion about the objects in a namespace fails. */
export const goal =
  (assertions: (look: Look) => Promise<unknown>, ns = 'default'): Check =>
  (look) =>
    criterion(assertions)({ ...look, values: { ns } });

export const labelsOf = (component: string) => ({ app: 'bookshop', component });

/** Whether a container runs the image, with any tag or digest and from any registry. */
export const hasImage = ({ image = '' }: Container, repository: string): boolean =>
  image.split('/').at(-1)?.split(/[:@]/)[0] === repository;

/** The first regular container with an image. `subject` names the pod's owner, as in "The Job import". */
export function containerWith(subject: string, { containers }: PodSpec, repository: string): Container {
  const container = containers.find((each) => hasImage(each, repository));
  must(container, `${subject} runs ${containers.map(({ image }) => image).join(' and ')}; expected ${repository}.`);
  return container;
}

export function hasLabels(subject: string, { metadata }: PodTemplateSpec, component: string): void {
  const labels = metadata?.labels ?? {};
  must(
    labels.app === 'bookshop' && labels.component === component,
    `${subject} gives its pods the labels ${formatLabels(labels)}; expected ${formatLabels(labelsOf(component))}.`,
  );
}

/** Asserts that a selector can match only the pods of a component. */
export function selectsComponent(subject: string, selector: LabelSelector | undefined, component: string): void {
  const other = podOutside(selector, { matchLabels: labelsOf(component) });
  must(!other, `${subject} would also select ${other}.`);
}

/** Asserts the labels, selector and image of a component's workload, and returns its server's container. */
export function serverOf(kind: string, name: Component, spec: { selector: LabelSelector; template: PodTemplateSpec }) {
  const subject = `The ${kind} ${name}`;
  const { image } = components[name];
  hasLabels(subject, spec.template, name);
  selectsComponent(subject, spec.selector, name);
  const container = containerWith(subject, spec.template.spec!, image);
  isWellSplit(container);
  // The images' entrypoints pass arguments that begin with an option or a configuration file to the server.
  const line = commandLine(container);
  must(
    !line || line.includes(image) || optionOrConfigFile.test(line),
    `The container ${container.name} runs "${line}" instead of ${image}.`,
  );
  return container;
}

/** Asserts that a component's Deployment is rolled out. Returns its spec, pod spec, server container and pods. */
export async function deployed(look: Look, name: Component, replicas?: number) {
  const { spec } = await read(look, 'Deployment', name);
  const container = serverOf('Deployment', name, spec);
  return { spec, pod: spec.template.spec!, container, pods: await rolledOut(look, name, replicas) };
}

/**
 * Asserts that a Service leads from a component's port to that port of these pods and their replacements, and to no
 * other pod. Returns the Service.
 */
export async function exposes(look: Look, name: Component, pods: readonly Pod[], service: string = name) {
  const found = await read(look, 'Service', service);
  const { 'pod-template-hash': _, ...labels } = pods[0]?.metadata.labels ?? {};
  const templateLabels = Object.entries(labels).filter(([key]) => !systemLabel.test(key));
  await selectsNewPods(look, service, Object.fromEntries(templateLabels));
  selectsComponent(`The Service ${service}`, { matchLabels: found.spec.selector }, name);
  await selectsOnly(look, service, pods);
  await forwards(look, service, components[name].port, components[name].port);
  return found;
}

/** Asserts that each pod serves a path on port 80, with a text in it. Hollow nodes run no servers, so they pass. */
export async function serves(look: Look, pods: readonly Pod[], path = '/', text = ''): Promise<void> {
  if (isHollow(look)) return;
  for (const { metadata } of pods) {
    const response = await look.fetch(`/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}:80/proxy${path}`);
    const body = (await response.text()).trim();
    const request = `GET ${path} on port 80 of ${metadata.name}`;
    must(response.ok, `${request} returns ${response.status}.`);
    must(body.includes(text), `${request} returns "${body.slice(0, 60)}", which does not contain "${text}".`);
  }
}

// Assertions about Services and NetworkPolicies. They judge the effect, so any equivalent manifest passes.

import { describeCause } from '../../src/explain/causes/render.ts';
import { createClusterReader } from '../../src/explain/create-reader.ts';
import { blockedByPolicy } from '../../src/explain/diagnose/network/policy-check.ts';
import type { Pod } from '../../src/kubernetes/api/generated/types.ts';
import { type Look, undecided } from '../../src/lessons/check.ts';
import { all, must, read, rolledOut, same } from './criteria.ts';

type Port = string | number | undefined;

const endpointSlices = (look: Look, service = '') =>
  all(look, 'EndpointSlice', { matchLabels: { 'kubernetes.io/service-name': service } });

/** Asserts that the ready endpoints of a Service are exactly these pods. */
export async function selectsOnly(look: Look, service: string | undefined, pods: readonly Pod[]): Promise<void> {
  const { ports = [] } = (await read(look, 'Service', service)).spec;
  const found = (await endpointSlices(look, service))
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false)
    .map(({ targetRef, addresses }) => targetRef?.name ?? addresses[0]);
  const list = (names: (string | undefined)[]) => [...new Set(names)].sort().join(', ') || 'none';
  const wanted = list(pods.map(({ metadata }) => metadata.name));
  if (found.length === 0 && pods.length > 0) {
    const portNames = pods.flatMap(({ spec }) =>
      spec.containers.flatMap(({ ports = [] }) => ports.map(({ name }) => name)),
    );
    const unknown = ports.find(({ targetPort }) => typeof targetPort === 'string' && !portNames.includes(targetPort));
    must(
      !unknown,
      `The Service ${service} has the targetPort ${unknown?.targetPort}, but its pods have no port of that name. Use the port's number, or name the port in the container.`,
    );
  }
  must(list(found) === wanted, `The ready endpoints of the Service ${service} are ${list(found)}; expected ${wanted}.`);
}

/** Asserts that a Service also selects the pods that will be created with these labels. */
export async function selectsNewPods(look: Look, service: string | undefined, labels: Record<string, string> = {}) {
  const selector = Object.entries((await read(look, 'Service', service)).spec.selector ?? {});
  must(selector.length > 0, `The Service ${service} has no selector, so it would not select new pods.`);
  for (const [key, value] of selector)
    must(labels[key] === value, `The Service ${service} selects ${key}=${value}, which is not in the pod template.`);
}

/** Asserts that Deployments are rolled out, and that a Service selects only their pods, including future ones. */
export async function selectsDeployments(look: Look, service: string | undefined, ...names: (string | undefined)[]) {
  const pods: Pod[] = [];
  for (const name of names) pods.push(...(await rolledOut(look, name)));
  await selectsOnly(look, service, pods);
  for (const name of names)
    await selectsNewPods(look, service, (await read(look, 'Deployment', name)).spec.template.metadata?.labels);
}

/** Asserts that the namespace has no other Service, apart from the proxies of Gateways. */
export async function isOnlyService(look: Look, name: string | undefined): Promise<void> {
  const matchExpressions = [{ key: 'gateway.networking.k8s.io/gateway-name', operator: 'DoesNotExist' }];
  for (const { metadata } of await all(look, 'Service', { matchExpressions }))
    must(metadata.name === name, `The Service ${metadata.name} was created in ${metadata.namespace}.`);
}

/** Asserts that a TCP port of a Service leads to this port of its pods, and returns the Service's port. */
export async function forwards(look: Look, service: string | undefined, port: Port, target: Port) {
  const { ports = [] } = (await read(look, 'Service', service)).spec;
  const entry = ports.find((each) => each.port === Number(port) && each.protocol === 'TCP');
  const found = ports.map((each) => `${each.port}/${each.protocol}`).join(', ');
  const hint = found ? ` Found: ${found}.` : '';
  must(entry, `The Service ${service} has no port ${port}/TCP.${hint}`);
  const resolved = (await endpointSlices(look, service))
    .flatMap((slice) => slice.ports ?? [])
    .find(({ name }) => (name ?? '') === (entry.name ?? ''));
  same(`The target of port ${port} of the Service ${service}`, resolved?.port ?? entry.targetPort, target);
  return entry;
}

/** A pod that need not exist, for asking what the NetworkPolicies would allow. */
export const podLike = (name: string, namespace: string | undefined, labels: Record<string, string>): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace, labels },
  spec: { containers: [] },
  status: { podIP: '10.244.250.1' },
});

async function blockOf({ cluster }: Look, from: Pod, to: Pod, port: Port) {
  const reader = createClusterReader({ fetch: (path, init) => cluster.fetch(path, init), now: 0 });
  const block = await blockedByPolicy(reader, from, to, [{ port: Number(port), protocol: 'TCP' }]);
  // The reader treats a list that it could not get as empty.
  const [unread] = reader.unread ?? [];
  if (unread) throw new Error(undecided(`the objects of kind ${unread} could not be listed`));
  return block;
}

/** Without a `message`, a failure describes the policy that blocks the traffic. */
export async function allowed(look: Look, from: Pod, to: Pod, port: Port, message?: string): Promise<void> {
  const block = await blockOf(look, from, to, port);
  must(!block, message ?? (block ? describeCause(block).text : ''));
}

export async function denied(look: Look, from: Pod, to: Pod, port: Port): Promise<void> {
  must(
    await blockOf(look, from, to, port),
    `Traffic from ${from.metadata.name} to ${to.metadata.name} on TCP port ${port} is allowed.`,
  );
}

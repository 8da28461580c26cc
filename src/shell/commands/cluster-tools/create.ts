// Stands in for creating a cluster: says which one is running, and how it differs from the one requested.

import { attempt } from '../../../base/lib/errors.ts';
import { maxPort } from '../../../base/lib/integer-limits.ts';
import type { Node } from '../../../kubernetes/api/generated/types.ts';
import { type CommandContext, capture } from '../../command.ts';
import { startCluster } from './power.ts';
import { type ClassName, provideStorageClass } from './storage-class.ts';

export interface PortMapping {
  hostPort: number;
  containerPort: number;
}

export interface ClusterRequest {
  /** The kubeconfig context that upstream would create. */
  context: string;
  /** Including control-plane nodes. */
  nodes?: number;
  /** A Kubernetes version, or a node image that has one as its tag. */
  version: string;
  ports: PortMapping[];
  /** Flags and configuration fields without effect. */
  ignored: string[];
}

export const clusterName = ({ io }: CommandContext): string =>
  io.cluster?.real?.cluster ?? io.cluster?.config.name ?? 'drydock';

const nodePortRange = { first: 30_000, last: 32_767 };

/** Parses Docker's [[IP:]HOST:]CONTAINER[/PROTOCOL]. A range is represented by its first port. */
export function parsePortMapping(text: string): PortMapping {
  const parts = text.replace(/\/(tcp|udp|sctp)$/i, '').split(':');
  const container = parts.at(-1) ?? '';
  const host = parts.at(-2);
  const port = (field: string, value: string) => {
    const first = Number(/^(\d+)(-\d+)?$/.exec(value)?.[1]);
    if (first <= maxPort) return first;
    throw new Error(`invalid ${field}: ${value}`);
  };
  return { containerPort: port('containerPort', container), hostPort: port('hostPort', host || container) };
}

/** The terminal's localhost already has the Ingress controller's ports and every NodePort, under their own numbers. */
function portAdvice({ hostPort, containerPort: port }: PortMapping): string {
  const isIngress = port === 80 || port === 443;
  const isNodePort = port >= nodePortRange.first && port <= nodePortRange.last;
  if (!isIngress && !isNodePort) {
    return `Port ${hostPort} is not mapped. Use: kubectl port-forward service/NAME ${hostPort}:${port}`;
  }
  const target = isIngress ? 'an Ingress' : 'that NodePort';
  const instead = hostPort === port ? '' : ` instead of localhost:${hostPort}`;
  return `Port ${hostPort}: in this terminal, use localhost:${port}${instead} to reach ${target}.`;
}

const minorVersion = (text: string) => /(?:^|:)v?(\d+\.\d+)/.exec(text)?.[1];

/** Whether kubectl reads the page's own kubeconfig, for a cluster that is Drydock's. */
const usesPageConfig = ({ io, state }: CommandContext) =>
  !io.realCluster && !io.node && !state.environment()['KUBECONFIG'];

function* differences(run: CommandContext, request: ClusterRequest, nodes: number, version = ''): Iterable<string> {
  const { io } = run;
  if (nodes > 0 && request.nodes && request.nodes !== nodes) {
    const hasControlPlaneNode = io.cluster?.real || io.cluster?.config.kubeadm;
    const controlPlane = hasControlPlaneNode ? '' : ' Its control plane is not a node.';
    const advice = request.nodes > nodes && io.cluster?.nodePool ? ' To add one: minikube node add' : '';
    yield `Nodes: it has ${nodes}, not ${request.nodes}.${controlPlane}${advice}`;
  }
  const wanted = minorVersion(request.version);
  if (version && wanted && wanted !== minorVersion(version)) yield `Version: it runs ${version}, not v${wanted}.`;
  if (!usesPageConfig(run)) yield `Context: kubectl is already configured, so leave out --context ${request.context}.`;
  yield* request.ports.map(portAdvice);
  if (request.ignored.length > 0) yield `Ignored: ${[...new Set(request.ignored)].join(', ')}`;
}

/** Makes the name that upstream would give the context a copy of the current one. */
function addContext({ io: { config } }: CommandContext, name: string): void {
  const { contexts, currentContext } = config.value;
  const current = contexts.find((each) => each.name === currentContext);
  if (!current || contexts.some((each) => each.name === name)) return;
  contexts.push({ ...structuredClone(current), name });
  config.changed?.(config.value);
}

const maxListedNodes = 8;

function listNames(nodes: Node[]): string {
  const names = nodes
    .slice(0, maxListedNodes)
    .map(({ metadata }) => metadata.name)
    .join(', ');
  return nodes.length > maxListedNodes ? `${names} and more` : names;
}

export async function createCluster(
  run: CommandContext,
  request: ClusterRequest,
  storageClass?: ClassName,
): Promise<string> {
  const hasStarted = await startCluster(run);
  const list = await capture(['/usr/bin/kubectl', 'get', '--raw=/api/v1/nodes'], run);
  run.signal?.throwIfAborted();
  if (usesPageConfig(run)) addContext(run, request.context);
  const nodes: Node[] = attempt(() => JSON.parse(list ?? '').items) ?? [];
  const version = nodes[0]?.status?.nodeInfo?.kubeletVersion;
  const details = version ? `: Kubernetes ${version} on ${listNames(nodes)}` : '';
  const state = hasStarted ? 'now running' : 'already running';

  const lines = [`The cluster "${clusterName(run)}" is ${state}${details}.`];
  if (storageClass && list && !run.io.realCluster) lines.push(await provideStorageClass(run, storageClass));
  lines.push(...differences(run, request, nodes.length, version));
  return lines.join('\n  ');
}

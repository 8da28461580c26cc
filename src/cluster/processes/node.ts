// The process of one node: its kubelet, its kube-proxy and its machine.

import type { Addon } from '../../addons/addon.ts';
import { hostedPrograms } from '../../addons/programs.ts';
import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { Handler } from '../../base/env/network.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { repositoryOf } from '../../kubernetes/cri/image-reference.ts';
import type { NodeOs } from '../../kubernetes/cri/node-os.ts';
import type { ContainerRuntime } from '../../kubernetes/cri/runtime.ts';
import type { KubeletOptions } from '../../kubernetes/kubelet/index.ts';
import { type KubeProxyOptions, startKubeProxy } from '../../kubernetes/proxy/index.ts';
import { startNetworkPolicies } from '../../kubernetes/proxy/network-policy/index.ts';
import { createHollowNode } from '../../nodes/hollow/index.ts';
import type { Underlay } from '../../nodes/network/underlay.ts';
import { allNodes, type MachineKind, type WorkerNode } from '../config/config.ts';
import { apiServerUrl, type ClusterPlan, policyUser, tokenOf } from '../config/plan.ts';
import { startNodeServices } from '../systemd/node-services.ts';
import { hollowCapacity } from './hollow-capacity.ts';
import { serveNodeConsole } from './node-console.ts';
import type { ClusterProcess, DockerFaults, ProcessHost, StartProcess } from './process.ts';

export interface Machine {
  runtime: ContainerRuntime;
  os: NodeOs;
  kind: MachineKind;
  /** Serves the terminal's `docker`. Only Linux nodes have one. */
  dockerd?: Handler;
  /** Serves the terminal's `trace`. Only Linux nodes have one. */
  capture?: Handler;
  /** Further routes of the node's console. */
  routes?: Record<string, Handler>;
  kubelet?: Partial<KubeletOptions>;
  /** False: the node runs no kube-proxy. */
  proxy?: Partial<KubeProxyOptions> | false;
  /** Resolves with the error if it ends unexpectedly. */
  failed?: Promise<unknown>;
  /** For a hollow node with a `capacity`, as in a replay: the UIDs of the pods whose containers all serve requests. */
  servingPods?(): string[];
  setPaused?(paused: boolean): void;
  setUnderlay?(underlay: Underlay): void;
  setDockerFaults?(faults: DockerFaults): void;
  /** For a Docker node: a signal that aborts at the next freeze, or has if it is frozen now. */
  frozenSignal?(): AbortSignal;
  /** Only a Docker node has it: other machines end with their process. */
  powerOff?(): Promise<void>;
  stop(): Promise<void>;
}

/** `programs` are hosted on this node only. */
export type MachineConfig = WorkerNode & { programs?: Programs };

const kubeadmMaxBackoffMs = 2000;

/** A node process that runs on the machine returned by `openMachine`. */
export function nodeProcess(
  openMachine: (
    env: Env,
    plan: ClusterPlan,
    node: MachineConfig,
    progress: (message: string) => void,
    host: ProcessHost,
  ) => Promise<Machine>,
): StartProcess {
  // Indexed once, because a headless cluster starts thousands of nodes.
  let nodes: Map<string, WorkerNode> | undefined;
  return async (env, plan, progress, host = {}): Promise<ClusterProcess> => {
    nodes ??= new Map(allNodes(plan.config).map((node) => [node.name, node]));
    const node = nodes.get(env.name);
    if (!node) throw new Error(`${env.name} is not a node of this cluster`);
    const controlPlane =
      host.supervisor &&
      new (await loadModule(() => import('../static-control-plane/control-plane-node.ts'))).ControlPlaneNode(
        env,
        plan,
        node,
        host.supervisor,
      );
    const opening = openMachine(
      env,
      plan,
      controlPlane ? { ...node, programs: controlPlane.programs } : node,
      progress,
      host,
    );
    if (node.runtime === 'docker') host.onPowerOff?.(async () => (await opening).powerOff?.());
    const machine = await opening;
    const { runtime, os } = machine;
    if (controlPlane) await controlPlane.prepare(os);
    // Upstream's network agents are pods that start after `kubeadm init`. These wait for it, so they must retry often.
    const agent = {
      server: apiServerUrl,
      nodeName: node.name,
      os,
      maxBackoffMs: plan.config.kubeadm && kubeadmMaxBackoffMs,
    };
    const proxy =
      machine.proxy === false
        ? undefined
        : await startKubeProxy(env, {
            ...agent,
            token: tokenOf(plan, 'system:kube-proxy'),
            nodeIp: node.ip,
            clusterCidr: plan.config.networking.podSubnet,
            configured: machine.kind !== 'hollow',
            needsConfigMap: plan.config.kubeadm?.bare,
            ...machine.proxy,
          });
    // The wait polls on the cluster's clock, so during a pause it would keep a pod's deletion from being stepped.
    const waitForProxies: KubeletOptions['waitForProxies'] = async (pod, signal) =>
      proxy?.waitForProxies(pod, machine.frozenSignal ? AbortSignal.any([signal, machine.frozenSignal()]) : signal);
    const services = await startNodeServices(env, plan, {
      server: apiServerUrl,
      token: tokenOf(plan, `system:node:${node.name}`),
      routesToken: tokenOf(plan, 'system:kube-proxy'),
      nodeName: node.name,
      nodeIp: node.ip,
      nodeLabels: node.labels ?? {},
      ...(node.podCidr && { podCidr: node.podCidr }),
      clusterCidr: plan.config.networking.podSubnet,
      disableDefaultCNI: plan.config.networking.disableDefaultCNI,
      runtime,
      os,
      ...(proxy && machine.kind !== 'hollow' && { waitForProxies }),
      ...(controlPlane && { registerWithTaints: controlPlane.taints }),
      ...(machine.kind === 'docker' ? {} : { imageMap: plan.config.imageMap }),
      ...machine.kubelet,
    });
    // NetworkPolicies are packet filters, and hollow nodes have no packets.
    const policies =
      machine.kind === 'hollow'
        ? undefined
        : startNetworkPolicies(env, {
            ...agent,
            token: tokenOf(plan, policyUser),
            hasOldRules: machine.kind === 'docker',
          });
    let isPaused = false;
    const setPaused = (paused: boolean) => {
      isPaused = paused;
      machine.setPaused?.(paused);
    };
    const routes = {
      ...services.routes,
      ...machine.routes,
      ...(machine.capture && { capture: machine.capture }),
      ...(controlPlane && {
        kubeadm: (request: Request) => controlPlane.handle(request),
        authorities: async () => Response.json(plan.pki),
      }),
    };
    const console = serveNodeConsole(env, plan, machine, () => isPaused, routes, services.prepareFiles);
    return {
      runtime: machine.kind,
      ...(machine.failed ? { failed: machine.failed } : {}),
      ...(machine.servingPods && { inspect: () => ({ serving: machine.servingPods?.() ?? [] }) }),
      ...(machine.setPaused ? { setPaused } : {}),
      ...(machine.setUnderlay && { setUnderlay: machine.setUnderlay }),
      ...(machine.setDockerFaults && { setDockerFaults: machine.setDockerFaults }),
      async stop() {
        console.close();
        await Promise.all([services.stop(), proxy?.stop(), policies?.stop()]);
        await machine.stop();
      },
    };
  };
}

type Programs = NonNullable<Addon['programs']>;

/** `extraPrograms` run as hosted containers, in addition to those of the add-ons. */
export function hollowMachine(env: Env, plan: ClusterPlan, node: MachineConfig, extraPrograms?: Programs): Machine {
  const stopping = new AbortController();
  const programs = new Map(Object.entries({ ...hostedPrograms, ...node.programs, ...extraPrograms }));
  const includesImage = (images: readonly string[], image: string) =>
    images.some((each) => repositoryOf(each) === repositoryOf(image));
  const starterOf = (entry: NonNullable<Programs>[string] | undefined) =>
    entry &&
    (async (host: ContainerHost) => {
      const program = await loadModule(entry.load);
      if (!host.signal.aborted) await program(env, host, apiServerUrl);
    });
  const hollow = createHollowNode(env, {
    unknownPrograms: node.unknownPrograms,
    capacity: hollowCapacity(node),
    hosting: {
      nodeIp: node.ip,
      programFor: (image) => starterOf([...programs.values()].find(({ images }) => includesImage(images, image))),
      commandFor(image, executable) {
        const entry = programs.get(executable);
        return entry && includesImage(entry.images.concat(entry.execIn ?? []), image) ? starterOf(entry) : undefined;
      },
      watchRoutes: async () =>
        (await loadModule(() => import('./hollow-routes.ts'))).watchRoutes(env, plan, node, stopping.signal),
    },
  });
  return {
    ...hollow,
    kind: 'hollow',
    ...(node.capacity && { kubelet: { maxPods: node.capacity.pods }, servingPods: () => hollow.runtime.servingPods() }),
    async stop() {
      stopping.abort();
      hollow.stop();
    },
  };
}

// The input of every process: the configuration, the credentials and the location of the node image.

import { type Random, randomHex } from '../../base/env/random.ts';
import type { DataDirectory } from '../static-control-plane/data-directory.ts';
import type { Settings } from '../static-control-plane/flags/settings.ts';
import type { ClusterConfig } from './config.ts';
import { allNodes } from './config.ts';
import type { ClusterPki } from './pki.ts';

export interface Credential {
  token: string;
  user: string;
  groups: string[];
}

export interface ClusterPlan {
  config: ClusterConfig;
  credentials: Credential[];
  /** Authenticates the bridge when it forwards a client certificate to the API server. */
  frontKey?: string;
  /** Without it, pods cannot reach the API server. */
  pki?: ClusterPki;
  /** Absolute URL of the directory with node/ and images/. Without it, every node is hollow. */
  assets?: string;
  /** In an isolated sandbox, pip and npm get only bundled and cached packages. */
  isolated?: boolean | undefined;
  /** The prefix of a course's package cache. Workers cannot read it from the page. */
  sitePrefix?: string;
  /** Whether to install the default add-ons. Default: only with `assets`, because their pods need Linux nodes. */
  addons?: boolean;
  /** This process's UUID in leader elections, if the host stores one so that Leases survive a reload. */
  electionId?: string;
  /** The connection to Docker hosts and external etcd, if available. */
  localServer?: LocalServer;
  /** Set for a process that a static pod runs. */
  launch?: Launch | undefined;
}

export interface Launch {
  /** What the container's command line sets, under the component's name. */
  settings: Partial<Settings>;
  dataDirectory?: DataDirectory | undefined;
  /** How many times etcd's data has been replaced since the cluster started. */
  generation?: number;
}

/** The local server of the page, and the key to it. */
export interface LocalServer {
  /** ws://127.0.0.1:4173/bridge/BROWSER/SANDBOX */
  url: string;
  key: string;
  /** Distinguishes this cluster from those of other browsers. */
  cluster: string;
}

/** How many extra node credentials are generated, for nodes that are added while the cluster runs. */
const spareNodes = 16;
const tokenLength = 40;

export const adminUser = 'kubernetes-admin';
/** The user that installs add-ons. */
export const installerUser = 'system:addon-manager';
/** The user of the NetworkPolicy agents. */
export const policyUser = 'system:network-policies';
export const apiServerUrl = 'http://kube-apiserver:6443';

/** Generates tokens for every component and the administrator, with upstream's users and groups. */
export function makeCredentials(config: ClusterConfig, random: Random): Credential[] {
  const credential = (user: string, ...groups: string[]) => ({ token: randomHex(random, tokenLength), user, groups });
  return [
    credential(adminUser, 'system:masters'),
    credential('system:kube-controller-manager'),
    credential('system:kube-scheduler'),
    credential('system:kube-proxy'),
    ...allNodes({
      ...config,
      nodes: [...config.nodes, ...Array.from({ length: spareNodes }, () => ({ role: 'worker' as const }))],
    }).map((node) => credential(`system:node:${node.name}`, 'system:nodes')),
    credential(installerUser, 'system:masters'),
    credential(policyUser),
  ];
}

/** The token of a user. Throws if the plan has none. */
export function tokenOf(plan: ClusterPlan, user: string): string {
  const found = plan.credentials.find((credential) => credential.user === user);
  if (!found) throw new Error(`no credential for ${user}`);
  return found.token;
}

/** A process's leader election identity, `name_uuid` as upstream. If empty, the component generates one. */
export function identityOf(process: string, { electionId }: ClusterPlan): { identity?: string } {
  return electionId === undefined ? {} : { identity: `${process}_${electionId}` };
}

/** Carries the administrator's token to a node's console. Not Authorization, which a proxy might add or forward. */
export const consoleTokenHeader = 'x-console-token';

/** Replicas that elect a leader share a seed, so that the result does not depend on which one leads. */
export const processSeed = (seed: number, name: string, role: string): string =>
  `${seed} ${role === 'kube-apiserver' ? name : role}`;

// An in-memory kubeconfig. `kubectl config` edits it, and other commands take their default namespace from it. Entries
// preserve settings that are not declared here.

import type { Json } from '../../base/env/env.ts';

interface Named {
  name: string;
  [setting: string]: Json | undefined;
}

interface KubeconfigCluster extends Named {
  server: string;
}

export interface KubeconfigUser extends Named {
  token?: string | undefined;
}

export interface KubeconfigContext extends Named {
  cluster: string;
  user: string;
  namespace?: string | undefined;
}

export interface Kubeconfig {
  clusters: KubeconfigCluster[];
  users: KubeconfigUser[];
  contexts: KubeconfigContext[];
  currentContext: string;
}

export interface KubeconfigStore {
  value: Kubeconfig;
  /** Called after each change, so that the page can store it. */
  changed?(value: Kubeconfig): void;
  /** Its file path; undefined if it is in memory. */
  place?: string;
  /** The one user who needs no credentials, because the page supplies them. Default: kubernetes-admin. */
  ownUser?: string;
}

/** The kubeconfig a new terminal starts with: one cluster, the learner as administrator. */
export function createKubeconfig(
  options: { context?: string; cluster?: string; user?: string; server?: string; namespace?: string } = {},
): KubeconfigStore {
  const cluster = options.cluster ?? 'drydock';
  const user = options.user ?? 'kubernetes-admin';
  const name = options.context ?? `${user}@${cluster}`;
  return {
    ownUser: user,
    value: {
      clusters: [{ name: cluster, server: options.server ?? 'https://kube-apiserver:6443' }],
      users: [{ name: user }],
      contexts: [{ name, cluster, user, ...(options.namespace ? { namespace: options.namespace } : {}) }],
      currentContext: name,
    },
  };
}

/** The context a run uses: `--context` or the current one. */
export function contextOf(store: KubeconfigStore, name?: string): KubeconfigContext | undefined {
  const wanted = name || store.value.currentContext;
  return store.value.contexts.find((context) => context.name === wanted);
}

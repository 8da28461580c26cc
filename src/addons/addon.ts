// An add-on's registry entry. Entries are always loaded, so they hold only names and `import()` calls.

import type { Env } from '../base/env/env.ts';
import type { KubernetesObject, Resource } from '../kubernetes/client/index.ts';
import type { RestClient } from '../kubernetes/client/rest/rest-client.ts';
import type { ContainerHost } from '../kubernetes/cri/hosted-container.ts';

/** The logic of a hosted container. Resolves once it has started, and runs until `host.signal` aborts. */
export type Program = (env: Env, host: ContainerHost, apiServer: string) => Promise<void>;

/** A program and the images that run it. In those, `kubectl exec` can also start the program by its name. */
interface ProgramEntry {
  images: readonly string[];
  /** Further images in which hollow nodes offer it to `kubectl exec`, in place of a real executable. */
  execIn?: readonly string[];
  load(): Promise<Program>;
}

/** A namespaced object must name its namespace. */
export type Manifest = Required<KubernetesObject>;

/** The cluster's settings that manifests may depend on. */
export interface ManifestContext {
  podSubnet: string;
  serviceSubnet: string;
  dnsDomain?: string;
  kubeProxyMode?: string;
  disableDefaultCNI?: boolean;
}

/** A kubectl command that has finished. */
export interface HintContext {
  args: readonly string[];
  /** What it printed, or '' if it succeeded. */
  error: string;
  /** Whether it applies or builds manifests. */
  installs: boolean;
  realCluster: boolean;
  isEnabled(): Promise<boolean>;
}

export interface OnDemand {
  /** Its manifests of these kinds are installed even while it does not run. */
  kinds: readonly string[];
  /** What starts it, for `addons list`. */
  trigger: string;
  /** The resources that `isNeeded` lists. */
  inputs: readonly Resource[];
  isNeeded(list: <T extends KubernetesObject>(resource: Resource<T>) => readonly T[]): boolean;
}

export interface Addon {
  name: string;
  /** The upstream release that it is compatible with. */
  version: string;
  /** A short phrase, for `addons list`. */
  description: string;
  /** Other names that commands accept, such as minikube's. */
  aliases?: readonly string[];
  dependencies?: readonly string[];
  /** Enabled in every new cluster that can run containers. */
  default?: boolean;
  /** On bare machines it is not a default, because `kubeadm init` installs it. Its values override the context. */
  kubeadm?: boolean;
  /** In a cluster with default add-ons, it runs only while it is needed. Its ports on localhost yield to any others. */
  onDemand?: OnDemand;
  /** The ClusterRole that shows that it was installed by an earlier release, or from upstream's manifests. */
  markerRole?: string;
  /** Part of the nodes' networking: always enabled, and not listed. */
  internal?: boolean;
  /** It provides the pod network, so only a cluster with `disableDefaultCNI` can have it. */
  podNetwork?: boolean;
  /** Its pods run real programs, so it needs a Linux node or a Docker node. */
  needsLinux?: boolean;
  /** The Service port of its web interface, which `addons open` shows in the preview. */
  web?: { namespace: string; name: string; port: string };
  /** Its custom resources by API group, for hints while it is disabled. */
  kinds?: Readonly<Record<string, readonly (readonly [kind: string, plural: string, ...shortNames: string[]])[]>>;
  /** The name of its IngressClass, for hints. */
  ingressClass?: string;
  /** Replaces the hints that follow from `kinds` and from the table of installers. */
  hint?(command: HintContext): Promise<string | undefined>;
  /** Objects that only these field managers wrote are left out of exports and links. */
  fieldManagers?: readonly string[];
  /** The finalizers that its controllers set. Disabling it removes them from its custom resources. */
  finalizers?: readonly string[];
  /**
   * The order does not matter: the add-on manager sorts them by kind. `values` are the settings it was enabled with.
   */
  manifests(context: ManifestContext, values?: object): Promise<Manifest[]>;
  /** The `values` that reproduce its current settings, with the user's edits. Shared links store them. */
  currentValues?(client: RestClient, values?: object): Promise<object | undefined>;
  /** By the value of the image label `dev.drydock.program`. Hollow nodes recognize them by repository, in `images`. */
  programs?: Readonly<Record<string, ProgramEntry>>;
}

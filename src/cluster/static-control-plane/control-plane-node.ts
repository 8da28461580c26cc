// Sets up and restores a control-plane machine. Unless it is bare, its first boot does what `kubeadm init` does: it
// writes the files, creates kubeadm's objects and labels the Node.

import type { Program } from '../../addons/addon.ts';
import { rfc3339 } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { randomHex } from '../../base/env/random.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { RestClient } from '../../kubernetes/client/index.ts';
import type { NodeFiles } from '../../kubernetes/cri/node-files.ts';
import type { NodeOs } from '../../kubernetes/cri/node-os.ts';
import { type Component, components, controlPlaneNodes, type WorkerNode } from '../config/config.ts';
import type { ClusterPki } from '../config/pki.ts';
import { apiServerUrl, type ClusterPlan, installerUser, tokenOf } from '../config/plan.ts';
import { defaultConfiguration } from '../kubeadm-files/configuration.ts';
import { nodeFiles } from '../kubeadm-files/index.ts';
import { componentImages, kubernetesDir, manifestsDir, pkiDir } from '../kubeadm-files/layout.ts';
import { controlPlaneTaint, kubeadmObjects } from '../kubeadm-files/objects.ts';
import { installedVersion, releases } from '../kubeadm-files/versions.ts';
import { adoptPrefix, defaultDataDir, idFile } from './data-directory.ts';
import { Endpoints } from './endpoints.ts';
import { initializeNode, publishCa } from './initial-objects.ts';
import { filesBlob, installedBlob, parseInstalled } from './installed.ts';
import { KeyRing } from './key-ring.ts';
import { componentPrograms } from './programs.ts';
import type { NodeSupervisor } from './supervisor.ts';

/** A component that has not started this long after its node counts as stopped. */
const bootTimeout = 15_000;

/** Exists once the node has created kubeadm's objects. */
const objectsBlob = 'kubeadm-objects';

const decode = (bytes: Uint8Array | undefined) => bytes && new TextDecoder().decode(bytes);

export class ControlPlaneNode {
  readonly programs;
  readonly taints;
  readonly #env: Env;
  readonly #plan: ClusterPlan;
  readonly #layout;
  readonly #supervisor: NodeSupervisor;
  readonly #endpoints: Endpoints;
  /** Set by `prepare`, before any container starts. */
  #files!: NodeFiles;
  #isRestoring = false;
  /** Undefined on a node that Drydock set up. */
  #installed: Promise<Component[] | undefined>;

  constructor(env: Env, plan: ClusterPlan, node: WorkerNode, supervisor: NodeSupervisor) {
    const { config } = plan;
    const layout = {
      node,
      controlPlanes: controlPlaneNodes(config),
      etcdMembers: controlPlaneNodes(config),
      configuration: defaultConfiguration(config),
      pki: plan.pki as ClusterPki,
      keyRing: new KeyRing(env, config),
    };
    this.#env = env;
    this.#plan = plan;
    this.#layout = layout;
    this.#supervisor = supervisor;
    this.#endpoints = new Endpoints(env);
    this.#installed = this.#readInstalled();
    const programs = componentPrograms({
      config,
      env,
      layout,
      supervisor,
      endpoints: this.#endpoints,
      files: () => {
        // An etcd that starts now could overwrite the restored directory's ID with that of an empty one.
        if (this.#isRestoring) throw new Error("the node's files are being restored");
        return this.#files;
      },
    });
    this.programs = Object.fromEntries(
      components.map((component) => {
        const { images, load } = programs[component]!;
        const loadAndRecord = async (): Promise<Program> => {
          const program = await load();
          return async (...args) => {
            await this.#noteInstalled(component);
            return program(...args);
          };
        };
        return [component, { images, load: loadAndRecord }];
      }),
    );
    this.taints = config.kubeadm?.taint && !config.kubeadm.bare ? [controlPlaneTaint] : [];
  }

  /** Call before the kubelet starts. */
  async prepare(os: NodeOs): Promise<void> {
    if (!os.files) throw new Error('a control-plane node needs a file system');
    this.#files = os.files;
    await this.#layout.keyRing.open();
    const probeHttp = os.probeHttp.bind(os);
    os.probeHttp = (probe) => this.#endpoints.probe(probe) ?? probeHttp(probe);
    this.#env.clock.after(bootTimeout, () => void this.#supervisor.endBoot());

    const isPreset = !(await this.#installed);
    await this.#once(filesBlob, async (isFirst) => {
      if (isPreset || !isFirst) await this.#writeFiles(isFirst);
    });
    // If the disk is full, this is repeated at the next start.
    this.#once(objectsBlob, async (isFirst) => {
      if (isPreset || !isFirst) await this.#createObjects(isFirst);
    }).catch(() => {});
  }

  /** Serves /kubeadm/{installed,reset,restore,decrypt} on the node's console. Responds with the installed components. */
  async handle({ url, signal }: Request): Promise<Response> {
    if (url.endsWith('/reset')) {
      await this.#env.disk.put(installedBlob, toBytes('[]'));
      this.#installed = this.#readInstalled();
    } else if (url.endsWith('/restore')) {
      await this.#restore();
    } else if (url.endsWith('/decrypt')) {
      await this.#layout.keyRing.recover([], signal);
    }
    return Response.json((await this.#installed) ?? null);
  }

  async #readInstalled(): Promise<Component[] | undefined> {
    const installed = parseInstalled(this.#plan.config, decode(await this.#env.disk.get(installedBlob)));
    if (installed) await this.#supervisor.markAbsent(components.filter((each) => !installed.includes(each)));
    return installed;
  }

  async #noteInstalled(component: Component): Promise<void> {
    const installed = await this.#installed;
    if (!installed || installed.includes(component)) return;
    installed.push(component);
    await this.#env.disk.put(installedBlob, toBytes(JSON.stringify(installed)));
  }

  /** Rewrites the files, and keeps the previous ones in a backup directory. The node must then be restarted. */
  async #restore(): Promise<void> {
    this.#isRestoring = true;
    try {
      // The restored manifest has no encryption configuration.
      await this.#layout.keyRing.requestRecovery();
      await this.#restoreFiles();
    } finally {
      this.#isRestoring = false;
    }
  }

  async #restoreFiles(): Promise<void> {
    const files = this.#files;
    const backup = `${kubernetesDir}/backup/${rfc3339(this.#env.clock.now()).replaceAll(':', '')}`;
    const moveAside = async (path: string) => {
      const content = await files.read(path);
      if (content) await files.write(backup + path.replace(kubernetesDir, ''), content, 0o600);
      await files.remove(path);
    };
    this.#layout.configuration.kubernetesVersion = await this.#currentVersion();
    // Moving a file to a missing directory leaves a file in the directory's place.
    for (const path of [kubernetesDir, manifestsDir, pkiDir, `${pkiDir}/etcd`, defaultDataDir]) {
      const content = await files.read(path);
      if (!content) continue;
      await files.write(`${path}.backup`, content, 0o600);
      await files.remove(path);
    }
    // A copy such as kube-apiserver.yaml.bak defines the same pod.
    for (const { path } of await files.list(manifestsDir)) {
      const text = decode(await files.read(path));
      if (Object.keys(componentImages).some((name) => text?.includes(`component: ${name}\n`))) await moveAside(path);
    }
    const writesAll = true;
    await this.#writeFiles(writesAll, moveAside);
    // Otherwise, a component that starts before the reboot would write the record again.
    this.#installed = Promise.resolve(undefined);
    for (const blob of [objectsBlob, installedBlob]) await this.#env.disk.delete(blob);
  }

  /** The version of most manifests, or else the kubelet's, so that a restore does not undo an upgrade. */
  async #currentVersion(): Promise<string> {
    const versions = [];
    for (const component of components) {
      const manifest = decode(await this.#files.read(`${manifestsDir}/${component}.yaml`));
      versions.push(...releases.filter((release) => manifest?.includes(`${component}:${release}\n`)));
    }
    versions.sort((a, b) => releases.indexOf(a) - releases.indexOf(b));
    const median = versions[Math.floor(versions.length / 2)];
    return median ?? installedVersion(this.#files, this.#plan.config, 'kubelet');
  }

  /** Runs a step once for each CA: a sandbox file that is opened in another browser gets that browser's CA. */
  async #once(step: string, run: (isFirst: boolean) => Promise<unknown>): Promise<void> {
    const { certificate } = this.#layout.pki.authority;
    const previous = decode(await this.#env.disk.get(step));
    if (previous === certificate) return;
    await run(previous === undefined);
    await this.#env.disk.put(step, toBytes(certificate));
  }

  /** Without `all`, replaces only the certificates and kubeconfigs that exist. */
  async #writeFiles(all: boolean, beforeWrite?: (path: string) => Promise<void>): Promise<void> {
    const { clock, random } = this.#env;
    const contents: Record<string, string> = {};
    if (all) contents[`${defaultDataDir}/${idFile}`] = `${adoptPrefix}${randomHex(random, 16)}\n`;
    Object.assign(contents, await nodeFiles({ ...this.#layout, now: clock.now() }));

    for (const [path, text] of Object.entries(contents)) {
      if (!all) {
        if (path.startsWith(manifestsDir)) continue;
        if (!(await this.#files.stat(path))) continue;
      }
      await beforeWrite?.(path);
      await this.#files.write(path, text, path.endsWith('.crt') ? 0o644 : 0o600);
    }
  }

  /** Retries until the API server is up and the Node exists. Without `all`, only publishes the CA. */
  async #createObjects(all: boolean): Promise<void> {
    const { clock, network, name } = this.#env;
    const { pki, controlPlanes } = this.#layout;
    const client = new RestClient({
      fetch: (input, init) => network.fetch(input, init),
      server: apiServerUrl,
      token: tokenOf(this.#plan, installerUser),
      userAgent: 'kubeadm/v1.36.0',
      clock,
    });
    const { certificate } = pki.authority;
    this.#layout.configuration.kubernetesVersion = await this.#currentVersion();
    if (!all) return publishCa(client, clock, certificate);

    const isFirstNode = name === controlPlanes[0]?.name;
    const objects = isFirstNode ? kubeadmObjects(this.#layout, certificate) : [];
    await initializeNode(client, clock, name, objects);
  }
}

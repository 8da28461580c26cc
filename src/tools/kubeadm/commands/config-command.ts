// `kubeadm config`: prints and validates configuration files, and lists and pulls the images.

import { coreDnsImage } from '../../../addons/shared/manifests.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { wrapError } from '../../../base/lib/errors.ts';
import { components } from '../../../cluster/config/config.ts';
import { baseConfiguration, imageOf, kubeadmApiVersion } from '../../../cluster/kubeadm-files/configuration.ts';
import { nodeTokenGroup } from '../../../cluster/kubeadm-files/objects.ts';
import { runtimeEndpoint } from '../../../kubernetes/kubelet/service/files.ts';
import type { Command, CommandContext } from '../../kubectl/cli/command.ts';
import { criSocketFlag, requireNode } from './host.ts';
import { configFlag, readInitOptions, versionFlag } from './init-options.ts';

const usages = ['signing', 'authentication'];

/** As upstream's, it has placeholders for the node's name and address. */
const initDefaults = {
  apiVersion: kubeadmApiVersion,
  kind: 'InitConfiguration',
  bootstrapTokens: [{ groups: [nodeTokenGroup], token: 'abcdef.0123456789abcdef', ttl: '24h0m0s', usages }],
  localAPIEndpoint: { advertiseAddress: '1.2.3.4', bindPort: 6443 },
  nodeRegistration: { criSocket: runtimeEndpoint, name: 'node', taints: null },
};

const printDefaults: Command = {
  use: 'init-defaults',
  short: "Print a configuration file with the defaults of 'kubeadm init'",
  async run(context) {
    const { kubernetesVersion } = (await readInitOptions(context)).configuration;
    const cluster = { ...baseConfiguration, kubernetesVersion, apiServer: {}, controllerManager: {}, scheduler: {} };
    context.kube.out(`${toYaml(initDefaults)}---\n${toYaml(cluster)}`);
  },
};

const validate: Command = {
  use: 'validate',
  short: 'Check a configuration file',
  flags: [configFlag],
  async run(context) {
    if (!context.flags.string('config')) throw new Error('the --config flag is mandatory');
    const strict = true;
    await readInitOptions(context, strict);
    context.kube.out('ok\n');
  },
};

async function imagesOf(context: CommandContext): Promise<string[]> {
  const { kubernetesVersion } = (await readInitOptions(context)).configuration;
  return [...components.map((component) => imageOf(component, kubernetesVersion)), coreDnsImage];
}

const listImages: Command = {
  use: 'list',
  short: "List the images of the control plane and CoreDNS. Drydock's kube-proxy and pod sandboxes need none",
  flags: [configFlag, versionFlag],
  async run(context) {
    const images = await imagesOf(context);
    context.kube.out(`${images.join('\n')}\n`);
  },
};

const pullImages: Command = {
  use: 'pull',
  short: 'Pull those images on this node',
  flags: [configFlag, criSocketFlag, versionFlag],
  async run(context) {
    const { runtime } = requireNode(context.kube.io, 'controlplane');
    for (const image of await imagesOf(context)) {
      await runtime.pullImage(image).catch(wrapError(`failed to pull image "${image}"`));
      context.kube.out(`[config/images] Pulled ${image}\n`);
    }
    return 0;
  },
};

export const config: Command = {
  use: 'config',
  short: "Inspect kubeadm's configuration",
  commands: [
    { use: 'images', short: 'Inspect the images', commands: [listImages, pullImages] },
    { use: 'print', short: 'Print a configuration', commands: [printDefaults] },
    validate,
  ],
};

// `istioctl manifest` and `profile`, which print what `install` would use.

import { manifests } from '../../../addons/istio/manifests/index.ts';
import { profiles } from '../../../addons/istio/release/names.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { ownManifestsHeader } from '../../../tools/kubectl/advice/addon-hints.ts';
import type { Command } from '../../../tools/kubectl/cli/command.ts';
import { asJson } from '../../../tools/kubectl/object.ts';
import { install } from './install.ts';
import { manifestsDirectory, manifestsFlags, readSettings, settingsFlags } from './install-options.ts';

const generate: Command = {
  use: 'generate',
  short: 'Print the objects that install would create',
  flags: settingsFlags,
  async run(context) {
    const objects = manifests((await readSettings(context)).values());
    context.kube.out(ownManifestsHeader + objects.map((object) => toYaml(asJson(object))).join('---\n'));
    return 0;
  },
};

export const manifest: Command = {
  use: 'manifest',
  short: "Generate or install the mesh's manifests",
  commands: [generate, install],
};

const list: Command = {
  use: 'list',
  short: 'List the profiles',
  flags: manifestsFlags,
  async run(context) {
    const directory = manifestsDirectory(context);
    const files = directory ? await context.kube.io.files.list(`${directory}/profiles`) : [];
    if (!files) throw new Error(`${directory}/profiles: no such directory`);
    const fileProfiles = files.flatMap((file) => /^(.+)\.yaml$/.exec(file)?.[1] ?? []);
    const names = [...new Set([...profiles, ...fileProfiles])].sort();
    context.kube.out(`${['Istio configuration profiles:', ...names].join('\n    ')}\n`);
    return 0;
  },
};

const dump: Command = {
  use: 'dump [PROFILE]',
  short: "Print a profile's gateways and settings as an IstioOperator",
  flags: settingsFlags,
  async run(context) {
    const { kube, args, usage } = context;
    if (args.length > 1) throw usage(`accepts at most 1 arg(s), received ${args.length}`);
    const settings = await readSettings(
      context,
      args.map((name) => `profile=${name}`),
    );
    const { gateways } = settings.values();
    const components: Record<string, unknown> = {};
    for (const each of ['ingress', 'egress']) {
      const enabled = gateways.flatMap(({ role, ...gateway }) => (role === each ? { ...gateway, enabled: true } : []));
      const name = `istio-${each}gateway`;
      const hasDefault = enabled.some((gateway) => gateway.name === name);
      components[`${each}Gateways`] = hasDefault ? enabled : [{ name, enabled: false }, ...enabled];
    }
    const spec = { ...settings.spec, components: { ...(settings.spec['components'] as object), ...components } };
    const operator = { apiVersion: 'install.istio.io/v1alpha1', kind: 'IstioOperator', spec };
    kube.out(toYaml(JSON.parse(JSON.stringify(operator))));
    return 0;
  },
};

export const profile: Command = { use: 'profile', short: 'Show installation profiles', commands: [dump, list] };

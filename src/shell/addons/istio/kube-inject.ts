// `istioctl kube-inject`: adds the sidecar to the pod templates of a manifest.

import { meshConfigMap, parseMeshConfig } from '../../../addons/istio/api/index.ts';
import { injectPod, skipReason } from '../../../addons/istio/inject/inject.ts';
import { injectorConfigMap, injectorValues } from '../../../addons/istio/inject/values.ts';
import { text } from '../../../base/command/flags.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { PodTemplateSpec } from '../../../kubernetes/api/generated/types.ts';
import { parseYamlValue } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import type { Command } from '../../../tools/kubectl/cli/command.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import { readObjects, readText } from '../../../tools/kubectl/resource/files.ts';
import { readSetting } from './client.ts';

function templateOf(object: KubeObject): unknown {
  if (object.kind === 'Pod') return object;
  if (object.kind === 'CronJob') return at(object, 'spec', 'jobTemplate', 'spec', 'template');
  const isWorkload = /^(Deployment|DaemonSet|StatefulSet|ReplicaSet|ReplicationController|Job)$/.test(object.kind);
  return isWorkload ? at(object, 'spec', 'template') : undefined;
}

export const kubeInject: Command = {
  use: 'kube-inject',
  short: 'Add the sidecar to the workloads in a manifest',
  examples: ['kubectl apply -f <(istioctl kube-inject -f app.yaml)'],
  flags: [
    text('filename', 'The manifest, or - for standard input', { short: 'f' }),
    text('output', 'The file to write instead of standard output', { short: 'o' }),
    text('meshConfigFile', "A MeshConfig to use instead of the cluster's"),
    text('valuesFile', "Injector values to use instead of the cluster's"),
  ],
  async run({ kube, flags }) {
    const input = flags.string('filename');
    const output = flags.string('output');
    if (!input) throw new Error('filename not specified (see --filename or -f)');
    const { objects, errors } = await readObjects(kube.io, [input]);
    if (errors.length > 0) throw errors[0];
    const setting = (flag: string, configMap: { name: string; key: string }) =>
      flags.string(flag) ? readText(kube.io, flags.string(flag)) : readSetting(kube, configMap);
    const mesh = parseMeshConfig(await setting('meshConfigFile', meshConfigMap));
    const values = injectorValues(parseYamlValue(await setting('valuesFile', injectorConfigMap)) ?? {});
    const warn = (message: string) => kube.err(`Warning: ${message}\n`);

    for (const { object } of objects) {
      const template = templateOf(object) as PodTemplateSpec | undefined;
      if (!template) continue;
      const workloadName = object.metadata.name;
      try {
        const reason = skipReason(template, values);
        if (reason) kube.err(`Skipping injection of ${object.kind} "${workloadName}" because ${reason}\n`);
        Object.assign(template, injectPod(template, { mesh, values, workloadName, warn }));
      } catch (error) {
        throw new Error(`could not inject ${object.kind} "${workloadName}": ${messageOf(error)}`);
      }
    }
    const manifest = objects.map(({ object }) => `${toYaml(object)}---\n`).join('');
    if (!output) kube.out(manifest);
    else if (kube.io.files.write) await kube.io.files.write(output, manifest);
    else throw new Error(`open ${output}: read-only file system`);
  },
};

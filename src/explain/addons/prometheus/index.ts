// Reports an edit of Prometheus's ConfigMap that Prometheus rejected, from the log of the sidecar that applies it.

import { name, namespace, reloaderContainer } from '../../../addons/prometheus/names.ts';
import type { Pod } from '../../../api/generated/types.ts';
import type { ClusterReader, KubeObject } from '../../cluster-reader.ts';
import { code, type Finding, finding } from '../../explanation.ts';
import type { AddonDiagnoses } from '../registry.ts';

const isServer = ({ metadata }: KubeObject) =>
  metadata.namespace === namespace && (metadata.name === name || metadata.labels?.['app.kubernetes.io/name'] === name);

/** The response to a reload only says that rules failed. The server's log says which, in logfmt. */
async function ruleError(reader: ClusterReader, pod: Pod): Promise<string | undefined> {
  const line = (await reader.logTail(pod, name))?.findLast((each) => each.includes('msg="loading groups failed"'));
  return line && / err="((?:[^"\\]|\\.)*)/.exec(line)?.[1]?.replace(/\\(.)/g, (_, char) => (char === 'n' ? ' ' : char));
}

async function rejectedEdit(reader: ClusterReader): Promise<Finding[]> {
  const pod = (await reader.list<Pod>('Pod', namespace)).find(isServer);
  if (!pod) return [];
  const latest = (await reader.logTail(pod, reloaderContainer))?.findLast((line) => line.startsWith('Configuration '));
  const [, response] = /^Configuration rejected: (?:failed to reload config: )?(.*)/.exec(latest ?? '') ?? [];
  if (!response) return [];
  const error = (response.startsWith('one or more errors') && (await ruleError(reader, pod))) || response;
  return [
    finding(
      `Prometheus rejected the files in the ConfigMap ${name}, and runs with the last ones that it accepted: ${code(error.replaceAll('`', "'"))}`,
      'Correct the ConfigMap. It is reloaded within seconds.',
      `kubectl edit configmap ${name} -n ${namespace}`,
    ),
  ];
}

export const diagnoses: AddonDiagnoses = {
  byKind: {
    async ConfigMap(reader, object) {
      const [rejected] = isServer(object) ? await rejectedEdit(reader) : [];
      return rejected && { state: 'ok', warning: true, sentence: rejected.text, fix: rejected.fix };
    },
  },
  warnings: async (reader, object, _, kind) =>
    isServer(object) && ['Deployment', 'ReplicaSet', 'Pod', 'Service'].includes(kind) ? rejectedEdit(reader) : [],
};

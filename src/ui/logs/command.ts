// The kubectl command that prints the logs that the viewer shows.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { namespaceFlag } from '../../explain/explanation.ts';
import type { Deployment, Pod, Service } from '../../kubernetes/api/generated/types.ts';
import { formatLabelSelector } from '../../kubernetes/api/selection/labels.ts';
import type { KubeObject, ObjectKey } from '../state/kube.ts';
import type { Filter } from './buffer.ts';

function selectorOf(kind: string, object: KubeObject | undefined): string | undefined {
  const selector = (object as Deployment | undefined)?.spec?.selector;
  if (!selector || kind.includes('.')) return undefined;
  const isMap = kind === 'Service' || kind === 'ReplicationController';
  return formatLabelSelector(isMap ? { matchLabels: (object as Service).spec?.selector ?? {} } : selector);
}

export function logsCommand(key: ObjectKey, object: KubeObject | undefined, pods: Pod[], filter: Filter): string {
  const namespace = namespaceFlag(key.kind === 'Namespace' ? key.name : (key.namespace ?? pods[0]?.metadata.namespace));
  const containers = filter.container ? `-c ${shellQuote(filter.container)}` : '--all-containers';
  const logs = (target: string) => `kubectl logs ${target}${namespace} ${containers} --prefix --timestamps`;
  const grep = filter.text ? ` | grep -iF -e ${shellQuote(filter.text)}` : '';
  const pod = key.kind === 'Pod' ? key.name : filter.pod;
  if (pod) return `${logs(shellQuote(pod))}${grep}`;
  const selector = selectorOf(key.kind, object);
  // With a selector, kubectl defaults to the last 10 lines. It prints one log after another.
  if (selector) return `${logs(`-l ${shellQuote(selector)}`)} --tail=-1${grep} | sort -k2`;
  const names =
    key.kind === 'Namespace'
      ? `$(kubectl get pods${namespace} -o name)`
      : pods.map(({ metadata }) => metadata.name).join(' ');
  return names && `for pod in ${names}; do ${logs('$pod')}; done${grep} | sort -k2`;
}

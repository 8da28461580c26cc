// The causes for which a Knative Service is not ready, or fails a request.

import { gateway } from '../../../addons/knative-serving/api/names.ts';
import { clusterDomainClaims } from '../../../addons/knative-serving/api/resources.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, formatList, namespaceFlag, type ObjectKey, sentence } from '../../explanation.ts';
import { describeOutage, type Outage, pipeToKubectl } from '../common.ts';

/** What stops without each Deployment. */
export const components: Record<string, string> = {
  [gateway.name]: 'No request reaches any Knative Service.',
  controller: 'Changes have no effect and no status is updated, but existing routes keep serving.',
  webhook: 'Knative objects cannot be created or changed.',
  autoscaler: 'No Revision scales up or down, and new ones do not become ready.',
  activator: 'Requests to a Revision without pods fail.',
  'net-kourier-controller': 'The gateway keeps its last routes and endpoints.',
};

/** The object to edit, with its kind as kubectl takes it. The controller reverts changes to those that it owns. */
type Owned = { owner: ObjectKey };

const edit = ({ kind, namespace, name }: ObjectKey, text: string) => ({
  text,
  command: `kubectl edit ${kind} ${name}${namespaceFlag(namespace)}`,
});

/** Only a Service can be updated with kn. */
const update = (owner: ObjectKey, text: string, flags: string) =>
  owner.kind === 'ksvc'
    ? { text, command: `kn service update ${owner.name}${namespaceFlag(owner.namespace)} ${flags}` }
    : edit(owner, text);

interface Misplaced extends Owned {
  place: string;
  settings: [key: string, value: string][];
  hasRevisionName: boolean;
}

export const knativeCauses = defineCauses({
  knativeComponentDown(outage: Outage) {
    const { name } = outage.object;
    return describeOutage(outage, `Knative's ${code(name)} Deployment`, 'knative-serving', components[name]);
  },
  knativeConditionFailed: ({ message, owner }: Partial<Owned> & { message: string }) => ({
    text: sentence(message),
    advice: owner && edit(owner, 'Correct the template.'),
  }),
  knativeRevisionMissing: ({ object, field, value }: { object: ObjectKey; field: string; value: string }) => ({
    text: `${field} names the Revision ${code(value)}, which does not exist.`,
    advice: {
      text: 'Send that share to an existing Revision.',
      command: `kn revision list${namespaceFlag(object.namespace)}`,
    },
  }),
  knativeDomainUnclaimed({ object: { namespace, name } }: { object: ObjectKey }) {
    const { group, version, kind } = clusterDomainClaims;
    return {
      text: `No ClusterDomainClaim grants the domain ${code(name)} to the namespace ${namespace}.`,
      advice: {
        text: 'Create one, or set autocreate-cluster-domain-claims in config-network.',
        command: pipeToKubectl({ apiVersion: `${group}/${version}`, kind, metadata: { name }, spec: { namespace } }),
      },
    };
  },
  knativeWrongPort({ owner, port, listening }: Owned & { port: number; listening: number[] }) {
    const actual = listening[0] ? `listens on ${formatList(listening.map(String))}` : 'has no listening socket';
    const advice = "Make the application listen on $PORT, or set containerPort to the application's port.";
    return {
      text: `Its queue-proxy is waiting for the application on port ${port}, but the application ${actual}.`,
      advice: listening.length === 1 ? update(owner, advice, `--port ${listening[0]}`) : edit(owner, advice),
    };
  },
  knativeSettingMisplaced({ owner, place, settings, hasRevisionName }: Misplaced) {
    const flag = place === 'metadata.annotations' ? 'annotation-service' : 'label';
    const moves = settings.map(
      ([key, value]) => `--${flag} ${key}- --annotation-revision ${shellQuote(`${key}=${value}`)}`,
    );
    if (hasRevisionName) moves.push('--revision-name=""');
    return {
      text: `${code(settings[0]![0])} is in ${place}, where it has no effect: the autoscaler reads only a Revision's annotations.`,
      advice: update(owner, 'Move it to spec.template.metadata.annotations.', moves.join(' ')),
    };
  },
  knativeTimedOut: ({
    owner,
    object,
    setting,
    seconds,
  }: Owned & { object: ObjectKey; setting: string; seconds: number }) => ({
    text: `The Revision ${object.name} did not respond within its ${setting} of ${seconds}.`,
    advice: edit(owner, `Raise ${setting} in the template, or make the application respond sooner.`),
  }),
});

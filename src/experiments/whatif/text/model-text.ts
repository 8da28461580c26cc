// What the simulation models, what it assumes, and what it leaves out.

import { pluralize } from '../../../base/lib/pluralize.ts';
import { formatList } from '../../../explain/explanation.ts';
import { runTimeAnnotation } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import type { Report } from '../report.ts';
import type { Assumption, NotModelledReason, ScenarioWorkload } from '../scenario.ts';
import { objectText } from './names.ts';

const seconds = (milliseconds: number) => `${Math.round(milliseconds / 100) / 10} s`;

const timingSources: Record<ScenarioWorkload['timingSource'], string> = {
  observed: 'observed in your cluster',
  flag: 'as given',
  default: 'assumed',
};

/** "5 s (assumed)", or "0 s (assumed) and, as a slow start-up, 30 s". */
function startupText({ timing, timingSource, slowStartupMs }: ScenarioWorkload): string {
  const usual = `${seconds(timing.startupMs)} (${timingSources[timingSource]})`;
  return slowStartupMs ? `${usual} and, as a slow start-up, ${seconds(slowStartupMs)}` : usual;
}

/** A value for each workload, such as "5 s for Deployment web; 2 s for Deployment api". */
function perWorkload(workloads: readonly ScenarioWorkload[], textOf: (workload: ScenarioWorkload) => string): string {
  const groups = [...Map.groupBy(workloads, textOf)];
  if (groups.length === 1) return groups[0]![0];
  return groups.map(([text, group]) => `${text} for ${formatList(group.map(objectText), group.length)}`).join('; ');
}

/** Paragraphs to show beside every result. */
export function modelText({ workloads }: Pick<Report, 'workloads'>): string[] {
  const scope =
    "Containers are simulated. The result judges placement, readiness and endpoints, not the application's code, its data or its calls to other Services.";
  if (workloads.length === 0) return [scope];
  const startup = `Start-up time: ${perWorkload(workloads, startupText)}.`;
  const isAssumed = workloads.some(({ timingSource, slowStartupMs }) => timingSource === 'default' || slowStartupMs);
  const shutdown = perWorkload(workloads, ({ timing }) => seconds(timing.shutdownMs));
  const launch = perWorkload(workloads, ({ timing }) => seconds(timing.launchMs));
  return [
    scope,
    `Time from scheduling until the containers run: ${launch}.`,
    isAssumed ? `${startup} Give the real one (--startup) for realistic durations.` : startup,
    `Time to exit after SIGTERM: ${shutdown}.`,
  ];
}

/** The words that agree with one object, or with several. */
function wordsFor(count: number) {
  const isOne = count === 1;
  return {
    Its: isOne ? 'Its' : 'Their',
    its: isOne ? 'its' : 'their',
    It: isOne ? 'It' : 'Each',
    selector: isOne ? 'selector' : 'selectors',
  };
}

/** Why `count` objects are not modelled, as a sentence that does not name them. */
export function reasonText(reason: NotModelledReason, count = 1): string {
  const { It, Its, its, selector } = wordsFor(count);
  switch (reason.type) {
    case 'customResource':
      return 'The controllers of custom resources do not run in the simulation.';
    case 'refersToTested':
      return `${It} applies to ${objectText(reason.target)}, and its controller does not run in the simulation.`;
    case 'broadPolicy':
      return `${It} may apply to every pod of a namespace or of the cluster, and its controller does not run in the simulation.`;
    case 'addsEndpoints':
      return `${It} gives ${objectText(reason.service)} endpoints that are not simulated.`;
    case 'limitsVolumes':
      return `${It} limits the volumes that a node can have, and the simulated drivers have no such limit.`;
    case 'throttlesComponents':
      return `${It} can throttle the controllers, the scheduler or the kubelets, which is not simulated.`;
    case 'unknownEffect':
      return `${It} could affect the tested pods, and is not simulated.`;
    case 'runsToCompletion':
      return `${It} runs to completion, and has no pod in the simulation.`;
    case 'tooManyPods':
      return `${It} runs more than ${reason.limit} pods at once.`;
    case 'selectsOnlyTask':
      return `${It} selects only the pods of ${objectText(reason.task)}, which run to completion.`;
    case 'helmHook':
      return `Helm hooks (${reason.hook}) are not part of the running application.`;
    case 'ownedBy':
      return `${It} is owned by ${objectText(reason.owner)}, and the controller that created it does not run in the simulation.`;
    case 'addon':
      return "Drydock's add-ons are not simulated.";
    case 'apiExtension':
      return `${It} handles requests to the API server, and is not simulated.`;
    case 'affectsNoRequest':
      return `${It} can neither refuse nor change the requests that the experiments make.`;
    case 'webhookServer':
      return `${Its} webhook ${reason.webhook} has failurePolicy: Fail, and calls ${reason.service ? objectText(reason.service) : 'a URL'}, which is not simulated. While that is down, the application's requests are refused.`;
    case 'policyIdentity':
      return `${It} reads ${reason.variable}, and the simulation does not have your users and their permissions.`;
    case 'policyParams':
      if (reason.isMissing) return `${Its} ${reason.kind} params, or their definition, are not in the input.`;
      return `${Its} params are ${reason.kind} objects. Only ConfigMaps and custom resources are copied as params.`;
    case 'schedulerExtenders':
      return 'Scheduler extenders are never called, so the default scheduler configuration is used instead.';
    case 'ingress':
      return 'Only the Services behind an Ingress or a route are judged.';
    case 'missingBackend':
      return `${Its} backend ${objectText(reason.service)} is not in the input. Either it comes from elsewhere, or the name is wrong.`;
    case 'needsReferenceGrant':
      return `${It} may use ${objectText(reason.service)}, in another namespace, only with a ReferenceGrant that is not in the input.`;
    case 'proxyMayBeDenied':
      return `The NetworkPolicies of ${objectText(reason.workload)} admit only pods of their own namespace, and the input does not show that ${its} proxy is one. A proxy in another namespace needs a namespaceSelector.`;
    case 'networkPolicy':
      return `${It} was not applied to any simulated pod.`;
    case 'autoscaler':
      if (!reason.missingTarget) return `${Its} target is not scaled in the simulation.`;
      if (reason.intended) {
        return `${Its} scaleTargetRef, ${objectText(reason.missingTarget)}, matches no workload, and is probably meant for ${objectText(reason.intended)}. Check the name, kind and apiVersion.`;
      }
      return `${Its} scaleTargetRef, ${objectText(reason.missingTarget)}, matches no workload. If that is not defined elsewhere, check the name, kind and apiVersion.`;
    case 'untriedQuota':
      return `${Its} maxReplicas is ${reason.maxReplicas}, but ${objectText(reason.quota)} has room for about ${reason.room}, which are too many to simulate.`;
    case 'externalName':
      return 'ExternalName Services point outside the cluster.';
    case 'noSelector':
      return `${Its} endpoints are managed by something else, because there is no selector.`;
    case 'selectsNoModelledPods':
      return `No simulated pod matches ${its} ${selector}. Either the pods come from elsewhere, such as an operator or another chart, or the labels are wrong.`;
    case 'selectsSystemPods':
      return `No simulated pod matches ${its} ${selector}. In kube-system, the pods usually come with the cluster.`;
    case 'selectsUnsetLabel':
      return `${It} selects by the label ${reason.label}, which the pod template of ${objectText(reason.workload)} lacks. Either something sets that label at run time, which is not simulated, or the selector is wrong.`;
    case 'selectsUnmodelledPods':
      return `${It} selects the pods of ${objectText(reason.workload)}, which is not modelled.`;
    case 'missingDependency':
      if (reason.key) return `${It} needs the key ${reason.key}, which ${objectText(reason.dependency)} lacks.`;
      return `${It} needs ${objectText(reason.dependency)}, which is missing.`;
    case 'notReady':
      if (!reason.pod) return `${Its} pods were not created, perhaps because an admission webhook rejects them.`;
      return `Pod ${reason.pod} is not ready${reason.reason ? ` (${reason.reason})` : ''}, and a simulated container would hide that. Run again once it is ready.`;
    case 'stillStarting':
      return `${Its} new pods are still starting, and none has been ready yet. Wait and run again.`;
    case 'customScheduler':
      return `${Its} scheduler, ${reason.schedulerName}, does not run in the simulation.`;
    case 'extendedResource':
      return `${It} requests ${reason.resource}, which the simulated nodes lack.`;
    case 'resourceClaims':
      return `${It} claims devices, which the simulated nodes lack.`;
    case 'gate':
      return `${It} waits for ${reason.gate} in its ${reason.field}, which no simulated controller sets.`;
    case 'finalizer':
      return `${Its} pods have the finalizer ${reason.finalizer}, which no simulated controller removes. Until it is removed, a drain waits.`;
    case 'unsupportedVolume':
      return `The attachment of ${its} ${reason.volumeType} volume ${reason.volume} to a node is not simulated.`;
    case 'needsSpecialNode':
      return `${Its} pods do not run on a default Linux node, because of ${reason.field}.`;
    case 'needsNodeLabel':
      return `${It} needs the node label ${reason.label}. Add Node objects with that label to the input.`;
  }
}

const volumesOf = (storageClass: string | undefined) =>
  storageClass === undefined ? 'The storage' : `StorageClass ${storageClass}`;

/** What is assumed about `count` objects, as a sentence that does not name them. */
export function assumedText(assumption: Assumption, count = 1): string {
  const { It, Its } = wordsFor(count);
  switch (assumption.type) {
    case 'noReadinessProbe':
      return 'With no readiness probe, nothing shows when a container starts to serve, so a slow start-up is tried too. If you know the time, give it (--startup).';
    case 'fixedReplicas':
      if (assumption.minimumOf) {
        return `${It} keeps ${pluralize(assumption.replicas, 'replica')}, the minReplicas of its autoscaler, as it would without load, unless a row scales it.`;
      }
      return `${It} keeps ${pluralize(assumption.replicas, 'replica')}, unless a row scales it, because no load is simulated.`;
    case 'customScaler':
      return `${It} keeps ${pluralize(assumption.replicas, 'replica')}, because ${objectText(assumption.scaler)} has ${assumption.field}: ${assumption.minimum}.${assumption.minimum < 1 ? ' Scaling to zero is not tried.' : ''}`;
    case 'limitedScaling':
      return `${It} is scaled up only to ${assumption.replicas} of ${assumption.maxReplicas} replicas, or further if that exceeds a quota.`;
    case 'nodesAreAdded':
      return 'If the generated nodes have no room for the maximum of an autoscaler, a real cluster is taken to add nodes.';
    case 'autoscalerLacksRequest':
      return `Container ${assumption.container} requests no ${assumption.resource}, so the autoscaler cannot compute its utilization, and will not scale on it. The rows for scaling assume that something adds the request.`;
    case 'ambiguousAutoscalers':
      return `The autoscalers ${assumption.autoscalers.join(' and ')} have the same target, so they only enforce their bounds, and no scaling was tried.`;
    case 'taskRuns':
      return `${It} is taken to have just started a run of ${seconds(assumption.runMs)} when a disruption begins. For a longer one, give its pods the annotation ${runTimeAnnotation}.`;
    case 'listensOnPort':
      return `${Its} pods are taken to listen on port ${assumption.port} too, which a Service or a probe uses and no container declares.`;
    case 'clientsElsewhere':
      return `${Its} NetworkPolicies admit clients from outside the input, which are taken to exist.`;
    case 'dependencyExists':
      return `${objectText(assumption.dependency)} is not in the input, and is taken to exist.`;
    case 'networkDisk':
      return `${volumesOf(assumption.storageClass)} is taken to provide disks that attach to any node, one at a time.`;
    case 'sharedVolume':
      return `${volumesOf(assumption.storageClass)} is taken to provide file shares that all nodes can mount at once.`;
    case 'volumeOnEveryNode':
      return `${Its} ${assumption.volumeType} volume ${assumption.volume} is taken to be available on every node.`;
    case 'webhookAllows':
      return `${Its} webhooks answer while their pods serve. What they would decide is not known, so they allow every request unchanged.`;
    case 'webhookFailsOpen':
      return `${It} calls a server that is not simulated, with failurePolicy: Ignore. That server is taken to allow every request unchanged.`;
    case 'addonWebhook':
      return `${It} belongs to an add-on, which is taken to stay available and to allow every request unchanged.`;
    case 'namespaceWithoutLabels':
      return `${It} is not in the input, and is taken to have no labels, by which an admission policy or webhook selects.`;
    case 'imageOnEveryNode':
      return 'With imagePullPolicy: Never, every node is taken to have the image.';
    case 'rolloutComplete':
      return `${It} is taken to have completed its rollout, and not to be paused, so all pods have the current template.`;
    case 'onDelete':
      return 'With the update strategy OnDelete, a rollout replaces no pod, so none was tried. Whether an update is safe depends on how you delete the pods.';
    case 'partition':
      if (assumption.replaced === 0) {
        return `With partition: ${assumption.partition}, a rollout replaces no pod, so none was tried.`;
      }
      return `With partition: ${assumption.partition}, a rollout replaces only ${pluralize(assumption.replaced, 'pod')}. Updating the rest was not tried.`;
    case 'zones':
      return `Pods are placed by zone, so the nodes are spread over ${pluralize(assumption.zones, 'zone')}. Set the number with --zones.`;
    case 'nodeSize':
      return `Every node has ${pluralize(assumption.cpu, 'CPU')} and ${gibibytes(assumption.memoryBytes)} GiB of memory.`;
    case 'mixedRuntimes':
      return 'Every node is taken to run every image. In your cluster, an image that only this tab has stays off Docker nodes, and one that Linux nodes may not run goes to a Docker node if one is free.';
    case 'nodeDown':
      return `${It} is left out, because it is not Ready now.`;
  }
}

const gibibytes = (bytes: number) => Math.round((bytes / 2 ** 30) * 100) / 100;

/** The object that an assumption is about, unless it is about the whole cluster. */
export const subjectOf = ({ type, object }: Assumption) =>
  type === 'nodeSize' || type === 'mixedRuntimes' ? undefined : object;

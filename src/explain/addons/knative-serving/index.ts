// The diagnoses of Knative Serving.

import { isReady } from '../../../addons/knative-serving/api/conditions.ts';
import {
  configurations,
  domainMappings,
  knativeServices,
  podAutoscalers,
  revisions,
  routes,
  serverlessServices,
} from '../../../addons/knative-serving/api/resources.ts';
import type { KnativeObject } from '../../../addons/knative-serving/api/types.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { ClusterReader, KubeObject } from '../../cluster-reader.ts';
import type { Explanation } from '../../explanation.ts';
import { proxyDiagnoses } from '../proxies/evidence.ts';
import type { AddonDiagnoses } from '../registry.ts';
import { componentProblem, explainGatewayService, withComponents } from './components.ts';
import { kindOf } from './objects.ts';
import { explainQueueProxy } from './pod.ts';
import { knativeRequests } from './requests.ts';
import { explainPart, explainRevision, sidecarProblem } from './revision.ts';
import { misplacedSetting } from './scaling.ts';
import { explainConfiguration, explainDomainMapping, explainKnativeService, explainRoute } from './service.ts';

const checkingComponents =
  <T extends KubeObject>(explain: (reader: ClusterReader, object: T) => Promise<Explanation>) =>
  async (reader: ClusterReader, object: KubeObject) =>
    withComponents(reader, await explain(reader, object as T));

export const diagnoses: AddonDiagnoses = {
  byKind: {
    [kindOf(knativeServices)]: checkingComponents(explainKnativeService),
    [kindOf(configurations)]: checkingComponents(explainConfiguration),
    [kindOf(revisions)]: checkingComponents(explainRevision),
    [kindOf(routes)]: checkingComponents(explainRoute),
    [kindOf(domainMappings)]: checkingComponents(explainDomainMapping),
    [kindOf(podAutoscalers)]: explainPart,
    [kindOf(serverlessServices)]: explainPart,
    Deployment: explainPart,
    Service: async (reader, service) =>
      (await explainPart(reader, service)) ?? explainGatewayService(reader, service as Service),
    ReplicaSet: sidecarProblem,
    Pod: (reader, pod) => explainQueueProxy(reader, pod as Pod),
  },
  rules: { diagnosedObject: [misplacedSetting] },
  ...proxyDiagnoses(knativeRequests),
  async candidates(reader) {
    const lists = await Promise.all(
      [knativeServices, domainMappings].map((each) => reader.list<KnativeObject>(kindOf(each))),
    );
    const objects = lists.flat();
    if (objects.length === 0) return [];
    const isComponentDown = (await componentProblem(reader)) !== undefined;
    return isComponentDown ? objects : objects.filter((each) => !isReady(each));
  },
};

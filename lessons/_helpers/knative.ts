// Queries for the checks of lessons that use Knative. They send no request to a Revision, which would scale it up.

import type { KnativeService, Revision } from '../../src/addons/knative-serving/api/types.ts';
import { type Check, type Look, labelled, type Verdict } from '../../src/lessons/check.ts';

const serving = '/apis/serving.knative.dev/v1/namespaces/default';

export interface ServiceState {
  service: KnativeService;
  revisions: Revision[];
}

/** A check that runs once the Knative Service exists and its status is current. */
export const checkService =
  (name: string, check: (state: ServiceState, look: Look) => Verdict | Promise<Verdict>): Check =>
  async (look) => {
    const service = await look.get<KnativeService>(`${serving}/services/${name}`);
    if (!service) return `There is no Knative Service named ${name}.`;
    if (service.status?.observedGeneration !== service.metadata.generation)
      return `The controller has not processed the latest change to ${name} yet.`;
    const revisions = await labelled<Revision>(look, `${serving}/revisions`, { 'serving.knative.dev/service': name });
    return check({ service, revisions }, look);
  };

// For tests of the rows that only some applications get.

import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { planRows } from '../experiment/plan.ts';
import { templateOf } from '../input/workloads.ts';
import { type Disruption, defaultOptions } from '../report.ts';
import type { Scenario } from '../scenario.ts';
import { deployment, service } from './scenarios.ts';

export const rowOfType = (scenario: Scenario, type: Disruption['type']): Disruption[] | undefined =>
  planRows(scenario, defaultOptions).rows.find(([first]) => first?.type === type);

/** The Deployment web and its Service, which selects these labels too. `spec` is merged into the Deployment's. */
export function versioned(extra: Record<string, string>, spec: object = {}, image = 'shop:3f9a1c'): KubeObject[] {
  const labels = { app: 'web', ...extra };
  const web = deployment('web', { replicas: 2, container: { image }, spec });
  templateOf(web).metadata = { labels };
  return [web, service('web', { selector: labels })];
}

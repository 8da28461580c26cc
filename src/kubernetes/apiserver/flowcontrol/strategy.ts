// The mandatory "exempt" and "catch-all" objects have fixed specs (pkg/apis/flowcontrol/validation).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { type FieldErrorList, invalid, path } from '../../api/field-error.ts';
import type { PriorityLevelConfigurationSpec } from '../../api/generated/types.ts';
import type { KubeObject } from '../object.ts';
import type { Strategy } from '../registry/strategy.ts';
import { flowSchemas, mandatory, priorityLevels } from './defaults.ts';

function validateFixedSpec(object: KubeObject): FieldErrorList {
  const { name } = object.metadata;
  if (!mandatory.has(name)) return [];
  const all = object.kind === 'FlowSchema' ? flowSchemas : priorityLevels;
  const wanted = all.find(({ metadata }) => metadata?.name === name);
  // Administrators may change the exempt level's spec.exempt.
  const isExemptLevel = object.kind !== 'FlowSchema' && name === 'exempt';
  const compared = (spec: unknown) =>
    isExemptLevel ? { ...(spec as PriorityLevelConfigurationSpec), exempt: undefined } : spec;
  if (deepEqual(compared(object['spec']), compared(wanted?.spec))) return [];
  const what = isExemptLevel ? `spec of '${name}' except the 'spec.exempt' field` : `spec of '${name}'`;
  return [invalid(path('spec'), object['spec'], `${what} must equal the fixed value`)];
}

const strategy: Strategy = { generation: true, validate: validateFixedSpec, validateUpdate: validateFixedSpec };

/** The strategies of the flow control resources, by "plural.group". */
export const flowControlStrategies: Record<string, Strategy> = {
  'flowschemas.flowcontrol.apiserver.k8s.io': strategy,
  'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io': strategy,
};

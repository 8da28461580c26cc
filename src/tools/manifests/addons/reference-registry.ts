// The add-ons' reference rules. They are separate from registry.ts to keep them out of the first paint.

import type { Rules } from '../rules/reference.ts';
import { gatewayApiRules } from './gateway-api/references.ts';
import { istioRules } from './istio/references.ts';
import { knativeServingRules } from './knative-serving/references.ts';

export const addonRules: Rules = { ...gatewayApiRules, ...istioRules, ...knativeServingRules };

// The diagnoses of Ingresses.

import type { Ingress } from '../../../kubernetes/api/generated/types.ts';
import { proxyDiagnoses } from '../proxies/evidence.ts';
import type { AddonDiagnoses } from '../registry.ts';
import { explainIngress } from './ingress.ts';
import { ingressRequests } from './requests.ts';

export const diagnoses: AddonDiagnoses = {
  byKind: { Ingress: (reader, object) => explainIngress(reader, object as Ingress) },
  ...proxyDiagnoses(ingressRequests),
};

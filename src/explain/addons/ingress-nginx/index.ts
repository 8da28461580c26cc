// The diagnoses of Ingresses.

import type { Ingress } from '../../../api/generated/types.ts';
import type { AddonDiagnoses } from '../registry.ts';
import { explainIngress } from './ingress.ts';
import { failedRequest } from './requests.ts';

export const diagnoses: AddonDiagnoses = {
  byKind: { Ingress: (reader, object) => explainIngress(reader, object as Ingress) },
  async warnings(reader, object, { state }, kind) {
    const failure = kind === 'Ingress' && state === 'ok' && (await failedRequest(reader, object as Ingress));
    return failure ? [failure] : [];
  },
};

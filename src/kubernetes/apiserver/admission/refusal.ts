// An error from a policy or webhook that also says which one refused the request. Clients see only its Status.

import { ApiError } from '../../api/status.ts';
import type { AdmissionAttributes } from './admission.ts';

export interface Refuser {
  /** Of the policy, binding or webhook configuration. */
  kind: string;
  name: string;
  /** The path of the field that decided, such as spec.validations[0].expression. */
  field: string;
  /** The index of the webhook, if it could not be called. */
  failedWebhook?: number;
}

export class Refusal extends ApiError {
  readonly by: Refuser;

  constructor({ status }: ApiError, by: Refuser) {
    super(status);
    this.by = by;
  }
}

export type RefusalListener = (by: Refuser, attributes: AdmissionAttributes) => void;

// Validates a CRD's spec.conversion (apiextensions-apiserver/pkg/apis/apiextensions/validation).

import { attempt } from '../../../base/lib/errors.ts';
import {
  type FieldErrorList,
  type FieldPath,
  forbidden,
  invalid,
  notSupported,
  required,
} from '../../api/field-error.ts';
import type { CustomResourceConversion, CustomResourceDefinition } from '../../api/generated/types.ts';
import { isDns1035Label } from '../../api/names.ts';
import { validateWebhookClient } from '../admission/webhook-client-validation.ts';

export const isEstablished = ({ status }: CustomResourceDefinition): boolean =>
  status?.conditions?.some((condition) => condition.type === 'Established' && condition.status === 'True') ?? false;

export function validateConversion(
  errors: FieldErrorList,
  at: FieldPath,
  conversion: CustomResourceConversion | undefined,
  old: CustomResourceDefinition | undefined,
): void {
  if (!conversion) return;
  const { strategy, webhook } = conversion;
  if (!strategy) errors.push(required(at.child('strategy')));
  else if (strategy !== 'None' && strategy !== 'Webhook')
    errors.push(notSupported(at.child('strategy'), strategy, ['None', 'Webhook']));
  const client = at.child('webhookClientConfig');
  if (strategy !== 'Webhook') {
    if (webhook?.clientConfig) errors.push(forbidden(client, 'should not be set when strategy is not set to Webhook'));
    if (webhook?.conversionReviewVersions?.length) {
      errors.push(
        forbidden(at.child('conversionReviewVersions'), 'should not be set when strategy is not set to Webhook'),
      );
    }
    return;
  }
  if (!webhook?.clientConfig) {
    errors.push(required(client, 'required when strategy is set to Webhook'));
  } else {
    errors.push(...validateWebhookClient(webhook.clientConfig, client));
    const bundle = webhook.clientConfig.caBundle;
    // An invalid caBundle is tolerated until the CRD is established, or if the old one was also invalid.
    const oldBundle = old?.spec.conversion?.webhook?.clientConfig?.caBundle;
    const wasValid = !oldBundle || hasCertificate(oldBundle);
    const mustBeValid = old !== undefined && isEstablished(old) && wasValid;
    if (bundle && mustBeValid && !hasCertificate(bundle))
      errors.push(invalid(client.child('caBundle'), bundle, noCertificates));
  }
  validateReviewVersions(errors, at.child('conversionReviewVersions'), webhook?.conversionReviewVersions ?? [], old);
}

function validateReviewVersions(
  errors: FieldErrorList,
  at: FieldPath,
  versions: string[],
  old: CustomResourceDefinition | undefined,
): void {
  if (versions.length === 0) {
    errors.push(required(at));
    return;
  }
  for (const [i, version] of versions.entries()) {
    if (versions.indexOf(version) < i) errors.push(invalid(at.index(i), version, 'duplicate version'));
    else for (const message of isDns1035Label(version)) errors.push(invalid(at.index(i), version, message));
  }
  const hasKnownVersion = (list: readonly string[]) =>
    list.some((version) => version === 'v1' || version === 'v1beta1');
  const before = old?.spec.conversion?.webhook?.conversionReviewVersions ?? [];
  if (!hasKnownVersion(versions) && (before.length === 0 || hasKnownVersion(before)))
    errors.push(invalid(at, versions, 'must include at least one of v1, v1beta1'));
}

const noCertificates = 'unable to load root certificates: data does not contain any valid RSA or ECDSA certificates';

const pemCertificate = /-----BEGIN CERTIFICATE-----[\s\S]+-----END CERTIFICATE-----/;

function hasCertificate(bundle: string): boolean {
  const pem = attempt(() => atob(bundle));
  return pem !== undefined && pemCertificate.test(pem);
}

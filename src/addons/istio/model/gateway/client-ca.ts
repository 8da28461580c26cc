// Finds the CAs that a Gateway API listener verifies clients with. A listener with a problem here is not served.

import { textOfBase64 } from '../../../../base/lib/encoding/base64.ts';
import type { ConfigMap } from '../../../../kubernetes/api/generated/types.ts';
import type { Gateway, Listener, Reference } from '../../../gateway-api/api.ts';
import { clientValidationOf } from '../../../gateway-api/model/gateway.ts';
import { findTarget, groupKind, isPermitted, notPermitted, targetKey } from '../../../gateway-api/model/references.ts';
import { isProblem, type Problem, type Snapshot } from '../../../gateway-api/model/snapshot.ts';
import { istioTlsModeOption } from '../../../gateway-api/names.ts';
import { hasCrl } from '../credentials.ts';

type Result = { pem: string } | Problem;

export function clientCa(
  { secrets, referenceGrants }: Snapshot,
  configMaps: readonly ConfigMap[],
  gateway: Gateway,
  listener: Listener,
): Result | undefined {
  function read(reference: Reference): Result {
    if (!isPermitted(referenceGrants, gateway, reference)) return notPermitted(gateway, reference);
    const kind = groupKind(reference);
    const subject = `${kind} ${targetKey(reference, gateway)}`;
    if (kind !== 'Secret' && kind !== 'ConfigMap')
      return { reason: 'InvalidCACertificateKind', message: `${subject} is neither a ConfigMap nor a Secret` };
    const found = findTarget<Pick<ConfigMap, 'metadata' | 'data'>>(
      kind === 'Secret' ? secrets : configMaps,
      reference,
      gateway,
    );
    if (hasCrl(found?.data))
      return {
        reason: 'InvalidCACertificateRef',
        message: `${subject} has a revocation list, which cannot be enforced`,
      };
    const value = found?.data?.['ca.crt'] ?? found?.data?.cacert ?? '';
    const text = kind === 'Secret' ? textOfBase64(value) : value;
    const start = text.indexOf('-----BEGIN CERTIFICATE-----');
    if (start >= 0) return { pem: text.slice(start) };
    return {
      reason: 'InvalidCACertificateRef',
      message: `${subject} ${found ? 'has no PEM certificate in ca.crt' : 'does not exist'}`,
    };
  }

  const validation = clientValidationOf(gateway, listener);
  const mode = validation?.mode ?? listener.tls?.options?.[istioTlsModeOption];
  if (mode && mode !== 'MUTUAL' && mode !== 'AllowValidOnly')
    return { reason: 'UnsupportedValue', message: `The TLS mode ${mode} is not supported` };
  if (validation) {
    const results = validation.caCertificateRefs.map(read);
    return results.find(isProblem) ?? { pem: results.flatMap((each) => (isProblem(each) ? [] : each.pem)).join('\n') };
  }
  const [certificate] = listener.tls?.certificateRefs ?? [];
  if (!mode || !certificate) return undefined;
  const separate = read({ ...certificate, name: `${certificate.name}-cacert` });
  return isProblem(separate) ? read(certificate) : separate;
}

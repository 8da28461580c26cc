// Why the cluster did not accept the bootstrap token or CA hash of `kubeadm join`.

import type { Secret } from '../../kubernetes/api/generated/types.ts';
import { expirationOf, usableToken } from '../../kubernetes/api/helpers/bootstrap-token.ts';
import { type ClusterReader, find } from '../cluster-reader.ts';
import { formatDuration, joinSentences } from '../explanation.ts';
import { record } from '../observation.ts';
import { type Analysis, explainedBy } from '../request/model.ts';
import { diagnoseControlPlane } from './control-plane.ts';
import { kubeadmCauses, type TokenProblem } from './kubeadm-causes.ts';

export function wrongCaHash(): Analysis {
  const evidence = record(
    { kind: 'ConfigMap', namespace: 'kube-public', name: 'cluster-info' },
    'No CA certificate in it has the given hash.',
    'kubectl get configmap cluster-info -n kube-public -o yaml',
  );
  return explainedBy(kubeadmCauses.joinWithOtherCaHash({ evidence: [evidence] }));
}

export async function explainJoinToken(reader: ClusterReader, token: { id: string; key: string }): Promise<Analysis> {
  const secretKey = { kind: 'Secret', namespace: 'kube-system', name: `bootstrap-token-${token.id}` };
  const secret = await find<Secret>(reader, secretKey);
  if (reader.unread?.size) return { sentence: 'The bootstrap tokens cannot be read now.' };
  const invalid = (problem: TokenProblem, stored: string): Analysis => {
    const evidence = [record(secretKey, stored, 'kubeadm token list')];
    return explainedBy(kubeadmCauses.joinTokenUnusable({ id: token.id, problem, evidence }));
  };
  if (!secret) return invalid('missing', 'It does not exist.');
  const expiration = expirationOf(secret);
  if (expiration <= reader.now)
    return invalid('expired', `Its expiration is ${formatDuration(reader.now - expiration)} in the past.`);
  for (const usage of ['signing', 'authentication'] as const) {
    const { key } = usableToken(secret, usage, reader.now) ?? {};
    if (!key) return invalid(usage, `Its key usage-bootstrap-${usage} is not "true".`);
    if (key !== token.key) {
      return invalid('otherSecret', 'Its key token-secret differs from the given one.');
    }
  }
  const sentence = 'The token is valid. A node can use it once the controller manager has signed cluster-info with it.';
  const outage = await diagnoseControlPlane(reader);
  return { ...outage, sentence: joinSentences(sentence, outage?.sentence) };
}

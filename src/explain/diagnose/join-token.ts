// Why the cluster did not accept the bootstrap token or CA hash of `kubeadm join`.

import type { Secret } from '../../api/generated/types.ts';
import { expirationOf, usableToken } from '../../api/helpers/bootstrap-token.ts';
import { type ClusterReader, find } from '../cluster-reader.ts';
import { code } from '../explanation.ts';
import type { Cause } from '../request/model.ts';
import { explainControlPlane } from './control-plane.ts';

const fix = { text: 'Use a new join command.', command: 'kubeadm token create --print-join-command' };
const mismatch = "`--discovery-token-ca-cert-hash` is not the hash of this cluster's CA";
export const wrongCaHash = (): Cause => ({ sentence: `${mismatch}. It is mistyped, or from another cluster.`, fix });

export async function explainJoinToken(reader: ClusterReader, token: { id: string; key: string }): Promise<Cause> {
  const name = `bootstrap-token-${token.id}`;
  const secret = await find<Secret>(reader, { kind: 'Secret', namespace: 'kube-system', name });
  if (reader.unread?.size) return { sentence: 'The bootstrap tokens cannot be read now.' };
  const invalid = (problem: string) => ({
    sentence: `The bootstrap token with the ID ${code(token.id)} ${problem}.`,
    fix,
  });
  if (!secret) {
    return invalid('does not exist. It is mistyped, or was deleted when it expired, by default after 24 hours');
  }
  if (expirationOf(secret) <= reader.now) return invalid('has expired');
  for (const usage of ['signing', 'authentication'] as const) {
    const { key } = usableToken(secret, usage, reader.now) ?? {};
    if (key !== token.key) {
      return invalid(key ? 'has another secret, the part after the dot' : `lacks the usage ${usage}`);
    }
  }
  const sentence = 'The token is valid. A node can use it once the controller manager has signed cluster-info with it.';
  const stopped = explainControlPlane(reader.processes);
  return { sentence, facts: stopped ? [stopped.sentence] : [], fix: { text: 'Repeat the command.' } };
}

// istiod's certificate authority. It signs with the administrator's Secret "cacerts", or else with a self-signed root
// that all replicas share through "istio-ca-secret". Both are read once, at start.

import { isNotYetValid, validationDates } from '../../../base/lib/async/date-steps.ts';
import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { HttpError } from '../../../base/lib/http/message.ts';
import { type KeyPair, keyPairError } from '../../../base/lib/tls/index.ts';
import type { Secret } from '../../../kubernetes/api/generated/types.ts';
import { isAlreadyExists, isConflict, isNotFound, secrets } from '../../../kubernetes/client/index.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import type { CertificateRequest, CertificateResponse } from './ca-protocol.ts';
import { createRoot, inspectCertificate, signCsr } from './pki.ts';

const day = 86_400_000;
const lifetimes = { min: 60_000, default: day, max: 90 * day };
const serviceAccountUser = /^system:serviceaccount:(?<namespace>[^:/]+):(?<account>[^:/]+)$/;

export interface Authority extends KeyPair {
  root: string;
  intermediates: string;
  notBefore: number;
  notAfter: number;
}

function authorityIn({ metadata, data = {} }: Secret): Authority {
  const file = (name: string, alternative = name) => textOfBase64(data[name] ?? data[alternative] ?? '');
  const [cert, key] = [file('ca-cert.pem', 'tls.crt'), file('ca-key.pem', 'tls.key')];
  let error = keyPairError({ cert, key });
  if (!key.includes('BEGIN PRIVATE KEY')) error ??= 'the key must be in PKCS #8 format (openssl pkcs8 -topk8 -nocrypt)';
  if (error) throw new Error(`failed to create an istiod CA from Secret ${metadata.name}: ${error}`);
  const root = file('root-cert.pem', 'ca.crt') || cert;
  const intermediates = root === cert ? '' : file('cert-chain.pem') || cert;
  return { ...inspectCertificate(cert), cert, key, root, intermediates };
}

export async function loadAuthority(context: AddonContext, trustDomain: string): Promise<Authority> {
  const { client, env, host, log } = context;
  const { namespace } = host;
  const find = (name: string) =>
    client.get(secrets, { namespace, name }).catch((error) => (isNotFound(error) ? undefined : Promise.reject(error)));
  const name = 'istio-ca-secret';
  const [provided, stored] = await Promise.all([find('cacerts'), find(name)]);
  const secret = provided ?? stored;
  const now = env.clock.now();
  if (secret) {
    const authority = authorityIn(secret);
    // A saved cluster may resume at any time, even an earlier one.
    if (!isNotYetValid(authority.notBefore, validationDates(env.clock)) && now < authority.notAfter) return authority;
    if (provided) throw new Error('the certificate in Secret cacerts has expired or is not yet valid');
  }
  const { cert, key } = await createRoot(trustDomain, now);
  const data = { 'ca-cert.pem': btoa(cert), 'ca-key.pem': btoa(key), 'root-cert.pem': btoa(cert) };
  try {
    const saved = await (stored
      ? client.update(secrets, { ...stored, data })
      : client.create(secrets, { metadata: { namespace, name }, type: 'istio.io/ca-root', data }));
    log('info', `Generated a self-signed root certificate in Secret ${name}`);
    return authorityIn(saved);
  } catch (error) {
    if (isAlreadyExists(error) || isConflict(error)) return loadAuthority(context, trustDomain);
    throw error;
  }
}

/** The identity comes from `username`, the result of a TokenReview, and never from the request. */
export async function issueWorkloadCertificate(
  authority: Authority,
  { csr, lifetime = lifetimes.default }: Partial<CertificateRequest>,
  { username, trustDomain, now }: { username: string; trustDomain: string; now: number },
): Promise<CertificateResponse> {
  const { namespace, account } = serviceAccountUser.exec(username)?.groups ?? {};
  if (!account) throw new HttpError(403, `${username} is not a ServiceAccount`);
  if (typeof lifetime !== 'number' || lifetime < lifetimes.min || lifetime > lifetimes.max)
    throw new HttpError(400, 'the requested TTL must be between 1 minute and 90 days');
  const identity = `spiffe://${trustDomain}/ns/${namespace}/sa/${account}`;
  const leaf = await signCsr(authority, String(csr), [identity], now, lifetime).catch((error) => {
    throw new HttpError(400, `CSR signing error: ${messageOf(error)}`);
  });
  return { chain: leaf + authority.intermediates, root: authority.root };
}

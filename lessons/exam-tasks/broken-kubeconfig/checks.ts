import { decodeJwt } from 'jose';
import { attempt } from '../../../src/base/lib/errors.ts';
import { connectNode } from '../../../src/cluster/node-client.ts';
import type { TokenReview } from '../../../src/kubernetes/api/generated/types.ts';
import type { Look } from '../../../src/lessons/check.ts';
import { parseDocuments } from '../../../src/tools/kubectl/resource/documents.ts';
import { nodeFile, review } from '../../_helpers/control-plane.ts';
import { criterion, must, read, same } from '../../_helpers/criteria.ts';
import { accountUser, allow, grantsAtLeast, readBindings } from '../../_helpers/rbac.ts';

type Fields = Record<string, string | undefined>;
type Entry = 'cluster' | 'context' | 'user';
type Kubeconfig = { 'current-context'?: string } & Partial<
  Record<`${Entry}s`, ({ name: string } & Record<Entry, Fields>)[]>
>;

const msPerSecond = 1000;
const minTokenMinutes = 3 * 60;

/** Reads a file that the kubeconfig names. A relative path starts at the kubeconfig's directory. */
const referenced = (look: Look, path: string) =>
  nodeFile(look, 'controlplane', new URL(path, `file:///opt/${look.values.ns}/`).pathname);

/** The current context, and the cluster and user that it names. */
async function current(look: Look, path = `/opt/${look.values.ns}/kubeconfig`) {
  const config = parseDocuments(await nodeFile(look, 'controlplane', path), path)[0] as Kubeconfig | undefined;
  const entry = (kind: Entry, name: string | undefined): Fields => {
    const found = config?.[`${kind}s`]?.find((each) => each.name === name)?.[kind];
    must(found, `The file has no ${kind} named "${name ?? ''}".`);
    return found;
  };
  const context = entry('context', config?.['current-context']);
  return { context, cluster: () => entry('cluster', context.cluster), user: () => entry('user', context.user) };
}

export const checks = {
  connection: criterion(async (look) => {
    const { server = '', ...tls } = (await current(look)).cluster();
    const usual = (await current(look, '/etc/kubernetes/admin.conf')).cluster().server;
    const hosts = ['controlplane', connectNode(look.cluster, 'controlplane').ip, '127.0.0.1', 'localhost'];
    const servers = [usual, ...hosts.map((host) => `https://${host}:6443`)];
    must(servers.includes(server.replace(/\/$/, '')), `The server is ${server}; expected ${usual}.`);
    must(!tls['insecure-skip-tls-verify'], 'The file turns off certificate verification.');
    const { 'certificate-authority': file, 'certificate-authority-data': data = '' } = tls;
    must(!file || !data, 'The cluster has both certificate-authority and certificate-authority-data.');
    const trusted = file ? await referenced(look, file) : atob(data);
    const authority = await nodeFile(look, 'controlplane', '/etc/kubernetes/pki/ca.crt');
    must(trusted.includes(authority.trim()), `The file trusts ${file ?? 'a CA'}, which is not the cluster's CA.`);
  }),
  identity: criterion(async (look, { ns, account }) => {
    const { token: inline, tokenFile, as: impersonated, ...others } = (await current(look)).user();
    const token = inline || (tokenFile && (await referenced(look, tokenFile)).trim());
    must(!impersonated, `The user impersonates ${impersonated}.`);
    must(
      token && !others['client-certificate'] && !others['client-certificate-data'],
      'The user does not authenticate with a token.',
    );
    const { status } = await review<TokenReview>(look, 'authentication.k8s.io/v1', 'TokenReview', { token });
    // A token from a Secret does not expire.
    const { sub, iat: issuedAt = 0, exp: expiresAt = Number.POSITIVE_INFINITY } = attempt(() => decodeJwt(token)) ?? {};
    // If the tab was closed, the paper can be marked after a correct token has expired.
    const { creationTimestamp = '' } = (await read(look, 'ServiceAccount', account)).metadata;
    const isForCurrentAccount = issuedAt * msPerSecond >= Date.parse(creationTimestamp);
    const hasExpired = isForCurrentAccount && expiresAt * msPerSecond <= look.cluster.clock.now();
    must(status?.authenticated || hasExpired, 'The API server rejects the token.');
    const user = accountUser(ns, account);
    same("The token's user", status?.user?.username || sub, user.name);
    const minutes = Math.floor((expiresAt - issuedAt) / 60);
    must(minutes >= minTokenMinutes, `The token was issued for ${minutes} minutes; expected at least three hours.`);
    grantsAtLeast(await readBindings(look), user, { namespace: ns, rules: allow(['list'], 'pods') });
  }),
  namespace: criterion(async (look, { ns }) =>
    same("The context's namespace", (await current(look)).context.namespace, ns),
  ),
};

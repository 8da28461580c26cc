// The aggregation layer proxies an APIService's group version to its Service (kube-aggregator's handler_proxy.go).
//
// Invariants: locally served APIs are never proxied. Requests are authenticated and authorized here, and only this
// server sets the identity headers.

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { exchangeHttp } from '../../../base/lib/http/fetch-client.ts';
import { webhookSkipped } from '../../api/endpoints/background.ts';
import type { APIService } from '../../api/generated/types.ts';
import { newBadRequest, newServiceUnavailable } from '../../api/status.ts';
import { readBody } from '../request/body.ts';
import type { RequestContext } from '../request/context.ts';
import type { Core } from '../server/core.ts';
import { dialFrom, secured } from '../streams/dial.ts';
import { headersFor, pickEndpoint } from '../subresources/proxy.ts';
import { group } from './objects.ts';

type Dependencies = Pick<Core, 'env' | 'config' | 'store' | 'catalog'>;

export function remoteServices({ catalog, store }: Pick<Core, 'store' | 'catalog'>): APIService[] {
  const { storagePrefix } = catalog.registry(group, 'apiservices').resource;
  const all = store.cache.collection(storagePrefix).list(storagePrefix);
  return all
    .map(({ object }) => object as unknown as APIService)
    .filter(({ spec }) => spec?.service && !catalog.hasGroupVersion(spec.group ?? '', spec.version ?? ''));
}

/** Returns undefined if the request is served locally. Rejects with ServiceUnavailable. */
export function passOnToRemote(core: Dependencies, context: RequestContext): Promise<Response> | undefined {
  const { info, url } = context;
  if (info.isResource && core.catalog.find(info.group, info.version, info.resource)) return undefined;
  const [, root, ofGroup, version] = url.pathname.split('/');
  if (root !== 'apis' || !version) return undefined;
  const remote = remoteServices(core).find(({ spec }) => spec?.group === ofGroup && spec?.version === version);
  if (!remote) return undefined;
  // A background write is a dry run of text that is still being edited. The remote server might ignore dryRun.
  if (context.background && context.request.method !== 'GET')
    throw newBadRequest(`The extension API server ${webhookSkipped}`);
  // A client that has had a response therefore also finds the API in discovery.
  const isAvailable = remote.status?.conditions?.some(({ type, status }) => type === 'Available' && status === 'True');
  if (!isAvailable) throw newServiceUnavailable('the server is currently unable to handle the request');
  return readBody(context.request).then((body) =>
    requestRemote(core, context, remote, body).catch((error) => {
      throw newServiceUnavailable(`error trying to reach service: ${messageOf(error)}`);
    }),
  );
}

/** The client's headers that are not forwarded, which include all that could assert an identity. */
const droppedHeader = /^(x.remote.|impersonate-|host$|accept-encoding$)/;

/** Header values are byte strings, so text is encoded as UTF-8. */
const asBytes = (text: string) => String.fromCharCode(...new TextEncoder().encode(text));

export async function requestRemote(
  core: Dependencies,
  context: RequestContext,
  { spec }: APIService,
  body: Uint8Array,
  signal?: AbortSignal,
): Promise<Response> {
  const { namespace = '', name = '', port = 443 } = spec?.service ?? {};
  const { request, url, user } = context;
  const host = `${name}.${namespace}.svc`;
  // Headers would join the groups with commas, which an extension server takes for one group.
  const headers = [...headersFor(request)].filter(([header]) => !droppedHeader.test(header));
  const addHeader = (header: string, values: readonly string[]) =>
    headers.push(...values.map((value): [string, string] => [header, asBytes(value)]));
  addHeader('host', [host]);
  addHeader('x-remote-user', [user.name]);
  if (user.uid) addHeader('x-remote-uid', [user.uid]);
  addHeader('x-remote-group', user.groups);
  for (const [key, values] of Object.entries(user.extra))
    addHeader(`x-remote-extra-${encodeURIComponent(key)}`, values);
  const endpoint = await pickEndpoint(core, context, namespace, name, String(port));
  const ca = spec?.caBundle ? textOfBase64(spec.caBundle) : undefined;
  const { keyPair } = (await core.config.frontProxy?.()) ?? {};
  const tcp = await dialFrom(core, context, endpoint.node, endpoint.address, endpoint.port, signal);
  const isPlainHttp = endpoint.appProtocol === 'http' && ca === undefined;
  const tls = { serverName: host, ca, insecure: spec?.insecureSkipTLSVerify, keyPair };
  const connection = isPlainHttp ? tcp : await secured(core, tcp, tls);
  return exchangeHttp(connection, { method: request.method, path: url.pathname + url.search, headers, body });
}

// The API server of a headless cluster, and the HTTPS gateway in front of it, which responds with 503 while the server
// is down.

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Clock } from '../../../base/env/clock.ts';
import type { Handler } from '../../../base/env/network.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { ResponseLostError } from '../../../base/lib/http/fetch-errors.ts';
import { toFetchArguments } from '../../../base/lib/http/http-link.ts';
import { adminUser } from '../../../cluster/config/plan.ts';
import type { InProcessCluster } from '../../../cluster/in-process/in-process-cluster.ts';
import { frontProxyOf } from '../../../cluster/processes/front-proxy.ts';
import { apiServerProcess } from '../../../cluster/processes/kube-apiserver.ts';
import { defaults } from '../../../kubernetes/apiserver/config.ts';
import { type ApiServer, startApiServer } from '../../../kubernetes/apiserver/index.ts';
import type { KeyPairPem } from '../../../kubernetes/controllers/certificates/authority.ts';
import { failure } from '../gateway/cluster-stream.ts';
import { openHttpsGateway } from '../gateway/https-gateway.ts';
import { servingNames } from '../gateway/serving-names.ts';
import { createPacer } from '../gateway/watch-pacer.ts';
import { fetchWithCa, secureConnection } from '../outbound/tls-client.ts';
import { parseTokenFile, type ServeOptions } from './options.ts';
import type { Pki } from './pki-file.ts';

const apiServerName = 'kube-apiserver-1';
const defaultCompactionIntervalMs = 300_000;

/** Start `process` first, and then call `listen`. */
export function servedApiServer(options: ServeOptions, pkiOf: () => Pki, clock: Clock) {
  const frontKey = randomBytes(16).toString('hex');
  const { etcdServers: endpoints, viewed, compactionInterval = defaultCompactionIntervalMs } = options;
  let server: ApiServer | undefined;
  let disconnect = () => {};

  const start: typeof startApiServer = async (env, { history, ...config }) => {
    const { authority, adminToken } = pkiOf();
    const { admissionConfigFile: file } = options;
    const admission = file && (await import('./config-files.ts')).readAdmissionFile(file);
    const started = await startApiServer(env, {
      ...config,
      tokens: [
        { token: adminToken, user: adminUser, groups: ['system:masters'] },
        ...config.tokens,
        ...(options.tokenAuthFile ? parseTokenFile(readFileSync(options.tokenAuthFile, 'utf8')) : []),
      ],
      authenticate: options.authenticate,
      caBundle: authority.certificate,
      frontProxy: frontProxyOf(env.clock, { authority }),
      frontKey,
      authorizationMode: options.authorizationMode,
      ...(admission && { admission }),
      // Unless a page can rewind it, etcd is compacted periodically, as upstream does.
      ...(viewed && history ? { history } : { compactionInterval }),
      fetch: fetchWithCa,
      secure: secureConnection,
      pace: createPacer(clock),
    });
    server ??= started;
    const stop = () => {
      if (server === started) {
        server = undefined;
        disconnect();
      }
      return started.stop();
    };
    return { ...started, stop };
  };

  async function listen(cluster: InProcessCluster, tls: KeyPairPem) {
    const { authority } = pkiOf();
    // The direct call is faster, but injected faults apply only on the network.
    const handle: Handler = (request) => {
      viewed?.onRequest(request);
      const isDirect = server && !cluster.faults.troubles.has(apiServerName);
      return isDirect ? server!.handle(request) : overNetwork(cluster, request);
    };
    const { bindAddress: host, port } = options;
    const clientAuth = { ca: authority.certificate, frontKey };
    const gateway = await openHttpsGateway({ host, port, ...tls, clientAuth, clock, handler: handle });
    disconnect = gateway.disconnect;
    return { ...gateway, handle };
  }

  return { process: apiServerProcess(start, endpoints.length > 0 ? { endpoints, fetch } : undefined), listen };
}

export function issueServingCertificate({ authority }: Pki, bindAddress: string): Promise<KeyPairPem> {
  const { names, addresses } = servingNames(bindAddress);
  // Pods on Docker nodes also reach it at the address of its endpoint, as Prometheus does.
  return authority.issueServer(names, [...addresses, defaults.advertiseAddress]);
}

async function overNetwork({ host }: InProcessCluster, request: Request): Promise<Response> {
  const { url, init } = await toFetchArguments(request);
  return host.outside.fetch(url, { ...init, headers: [...request.headers] }).catch((error) => {
    if (error instanceof ResponseLostError) throw error;
    return failure(503, 'ServiceUnavailable', messageOf(error));
  });
}

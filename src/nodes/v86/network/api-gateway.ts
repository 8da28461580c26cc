// Lets pods reach the API server. Every node serves the advertised address locally: nginx terminates TLS and the agent
// forwards requests to the page.
// Invariants: the port is always open; the first connection starts nginx and waits for it; if nginx exits, the next
// connection restarts it.

import type { Env } from '../../../base/env/env.ts';
import { serveFetch } from '../../../base/lib/http/fetch-server.ts';
import type { ImageStore } from '../../image-store/image-store.ts';
import type { Agent } from '../../machine/agent.ts';
import { mountOverlay } from '../containers/overlay.ts';
import { acceptConnections, waitForFirstConnection } from './connections.ts';

export interface ApiGatewayOptions {
  /** Where the API server is advertised: "172.18.0.1". */
  address: string;
  port: number;
  /** PEM. Called at the first connection. */
  keyPair(): Promise<{ certificate: string; key: string }>;
  /** The API server's URL on the cluster's internal network: "http://kube-apiserver:6443". */
  server: string;
}

const image = 'nginx:1.22';
const directory = '/run/api-gateway';
const root = `${directory}/root`;

/**
 * nginx runs chrooted in its image and inherits the listener as descriptor 3, which crashes it in single-process mode.
 */
const configuration = ({ address, port }: ApiGatewayOptions) => `daemon off;
user root;
worker_processes 1;
error_log /tmp/error.log error;
pid /tmp/nginx.pid;
events { worker_connections 1024; }
http {
  access_log off;
  client_max_body_size 0;
  proxy_buffering off;
  proxy_request_buffering off;
  proxy_http_version 1.1;
  proxy_read_timeout 24h;
  proxy_send_timeout 24h;
  # An HTTP/1.0 client may omit Host, which HTTP/1.1 requires.
  map $http_host $api_host { "" ${address}:${port}; default $http_host; }
  server {
    listen ${address}:${port} ssl;
    ssl_certificate /tmp/api.crt;
    ssl_certificate_key /tmp/api.key;
    ssl_session_cache builtin:100;
    location / {
      proxy_pass http://unix:/run/page.sock:;
      proxy_set_header Host $api_host;
      proxy_set_header Connection close;
    }
  }
}
`;

/** Gives the node the address and serves there until the machine stops, then rejects. */
export async function openApiGateway(
  env: Env,
  agent: Agent,
  images: ImageStore,
  options: ApiGatewayOptions,
): Promise<never> {
  const { address, port } = options;
  let prepared: Promise<void> | undefined;
  await agent.batch(['address', 'lo', `${address}/32`]);
  for (;;) {
    const controller = new AbortController();
    const socket = await waitForFirstConnection(agent, ['host', address, 'port', String(port)], controller.signal);
    prepared ??= prepare(env, agent, images, options);
    try {
      await prepared;
      await agent.exec({
        command: ['chroot', root, 'nginx', '-c', '/tmp/nginx.conf'],
        env: ['PATH=/usr/sbin:/usr/bin:/sbin:/bin', 'NGINX=3;'],
        socket,
        background: true,
      }).result;
    } catch {
      prepared = undefined; // image unavailable: refuse this client and retry for the next
    }
    controller.abort();
  }
}

/** Writes nginx's files, and listens on its upstream socket. */
async function prepare(env: Env, agent: Agent, images: ImageStore, options: ApiGatewayOptions): Promise<void> {
  const layers = await images.bundledLayers(image);
  const { certificate, key } = await options.keyPair();
  const upper = `${directory}/upper`;
  const work = `${directory}/work`;
  await agent.batch([
    ...['umount', root],
    ...[root, upper, work].flatMap((path) => ['mkdir', path, '755']),
    ...mountOverlay(root, layers, directory),
    ...[`${root}/run`, `${root}/tmp`].flatMap((path) => ['mkdir', path, '755']),
    ...['file', `${root}/tmp/nginx.conf`, '600', configuration(options)],
    ...['file', `${root}/tmp/api.crt`, '600', certificate],
    ...['file', `${root}/tmp/api.key`, '600', key],
  ]);
  const forever = new AbortController().signal;
  await acceptConnections(agent, ['path', `${root}/run/page.sock`], forever, (connection) => {
    void serveFetch(env.clock, connection, (target, init) => env.network.fetch(options.server + target, init));
  });
}

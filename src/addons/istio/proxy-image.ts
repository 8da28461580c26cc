// The entrypoint of the proxyv2 image, which both istio-init and istio-proxy use.

import type { Program } from '../addon.ts';
import { runIstioInit } from './init/main.ts';
import { runIstioProxy } from './proxy/main.ts';

export const runProxyImage: Program = async (env, host, apiServer) => {
  const [, command = ''] = host.command;
  if (command === 'istio-iptables') return runIstioInit(host);
  if (command === 'proxy') return runIstioProxy(env, host, apiServer);
  throw new Error(`Error: unknown command ${JSON.stringify(command)} for "pilot-agent": use proxy or istio-iptables`);
};

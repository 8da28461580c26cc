// The latency of a request to nginx through a Gateway, against one to its own Service.

import { alternate, apply, curlTime, run, runOnNode, type Section, until } from './section.ts';

const manifest = `apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public}
spec:
  gatewayClassName: drydock
  listeners: [{name: http, protocol: HTTP, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  parentRefs: [{name: public}]
  rules: [{backendRefs: [{name: web, port: 80}]}]`;

export const gateway: Section = async (page) => {
  await run(
    page,
    'addons enable gateway-api',
    runOnNode('client', 'node-1'),
    runOnNode('web', 'node-2'),
    'kubectl expose pod web --port=80 --type=LoadBalancer',
  );
  await apply(page, manifest);
  await until(page, 'kubectl exec client -- curl -fsS -m 5 public-drydock');

  const curl = (service: string) => curlTime(page, service);
  async function hey(service: string): Promise<number> {
    const ip = await run(page, `kubectl get service ${service} -o jsonpath='{.status.loadBalancer.ingress[0].ip}'`);
    const report = await run(page, `hey -n 50 -c 1 http://${ip}`);
    if (!/\[200\]\s+50 responses/.test(report)) throw new Error(report);
    return 1000 * Number(/50%+ in ([\d.]+)/.exec(report)?.[1]);
  }
  const compare = async (client: string, rounds: number, time: (service: string) => Promise<number>) => ({
    name: `Gateway / direct, ${client}`,
    unit: 'ms',
    aim: 2,
    ...(await alternate(
      rounds,
      () => time('web'),
      () => time('public-drydock'),
    )),
  });
  return [await compare('curl in a pod', 21, curl), await compare('hey with keep-alive', 5, hey)];
};

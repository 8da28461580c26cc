// A request to nginx through two sidecars with mutual TLS, against the same pods without sidecars, and the time that a
// traffic rule needs to take effect.

import type { BareBrowser } from '../bare-browser.ts';
import { alternate, apply, curlTime, median, run, runOnNode, type Section, until } from './section.ts';

const strictMtls = `apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default, namespace: meshed}
spec: {mtls: {mode: STRICT}}`;

const directResponse = (text: string) => `apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: web, namespace: meshed}
spec:
  hosts: [web]
  http: [{directResponse: {status: 200, body: {string: ${text}}}}]`;

/** From the start of `kubectl apply` to the first response that follows the new rule. */
async function ruleChangeTime(page: BareBrowser): Promise<number> {
  const times: number[] = [];
  while (times.length < 9) {
    const text = `rule-${times.length}`;
    const start = performance.now();
    await apply(page, directResponse(text));
    await until(page, `kubectl exec -n meshed fortio -- fortio curl http://web | grep ${text}`, 0);
    times.push(performance.now() - start);
  }
  return median(times);
}

export const meshCall: Section = async (page) => {
  await run(page, 'addons enable istio', 'kubectl create ns meshed', 'kubectl label ns meshed istio-injection=enabled');
  await apply(page, strictMtls);
  for (const namespace of ['default', 'meshed']) {
    const commands = [
      runOnNode('client', 'node-1'),
      runOnNode('fortio', 'node-1', 'fortio/fortio'),
      runOnNode('web', 'node-2'),
      'kubectl expose pod web --port=80',
      'kubectl wait --for=condition=Ready pods --all',
    ];
    for (const command of commands) await until(page, `${command} -n ${namespace}`);
    await until(page, `kubectl exec -n ${namespace} client -- curl -fsS -m 5 web`);
  }

  async function fortio(namespace: string): Promise<number> {
    const report = await run(
      page,
      `kubectl exec -n ${namespace} fortio -- fortio load -c 1 -qps 0 -n 50 http://web 2>&1`,
    );
    if (!report.includes('Code 200 : 50 ')) throw new Error(report);
    return 1000 * Number(/target 50% ([\d.]+)/.exec(report)?.[1]);
  }
  const compare = async (client: string, rounds: number, time: (namespace: string) => Promise<number>) => ({
    name: `Two sidecars / direct, ${client}`,
    unit: 'ms',
    aim: 4,
    ...(await alternate(
      rounds,
      () => time('default'),
      () => time('meshed'),
    )),
  });
  return [
    await compare('curl', 21, (namespace) => curlTime(page, 'web', namespace)),
    await compare('fortio with keep-alive', 5, fortio),
    { name: 'Rule change to its effect', unit: 'ms', measured: await ruleChangeTime(page) },
  ];
};
